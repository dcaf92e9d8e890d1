package io.incumbent.quarkus;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Invoice {

    @Id
    String id = "jpa";
}
