package io.incumbent.scenarios;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayList;
import java.util.List;

@Entity
public class Invoice {

    @Embeddable
    public static class Line {
        int quantity;
    }

    @Id
    String id = "jpa";

    int amount;

    boolean declined;

    @ElementCollection
    @CollectionTable(name = "invoice_line")
    List<Line> lines = new ArrayList<>();

    static Invoice withId(String id) {
        var invoice = new Invoice();
        invoice.id = id;
        return invoice;
    }
}
