package io.incumbent.quarkus;

import jakarta.persistence.CollectionTable;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import java.util.HashSet;
import java.util.Set;

@Entity
public class Invoice {

    @Id
    String id = "jpa";

    int amount;

    @ElementCollection
    @CollectionTable(name = "invoice_tag")
    Set<String> tags = new HashSet<>();
}
