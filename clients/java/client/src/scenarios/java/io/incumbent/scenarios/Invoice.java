package io.incumbent.scenarios;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;
import org.jspecify.annotations.Nullable;

@Entity
public class Invoice {

    @Embeddable
    public static class Line {
        int quantity;
    }

    /** Deliberately has no equals method. */
    public static class Note {
        public String text = "";
    }

    @Id
    String id = "jpa";

    int amount;

    boolean declined;

    @ElementCollection
    @CollectionTable(name = "invoice_line")
    List<Line> lines = new ArrayList<>();

    @JdbcTypeCode(SqlTypes.JSON)
    @Nullable
    Note note;

    transient List<String> domainEvents = new ArrayList<>();

    static Invoice withId(String id) {
        var invoice = new Invoice();
        invoice.id = id;
        return invoice;
    }
}
