package io.incumbent.scenarios;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;

@Entity
public class Invoice {

    @Id
    String id = "jpa";

    int amount;
}
