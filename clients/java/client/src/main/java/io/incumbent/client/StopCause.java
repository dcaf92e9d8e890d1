package io.incumbent.client;

/** Why the work was told to stop. */
enum StopCause {
    REQUESTED("the instance is handing over or has lost leadership"),
    NOT_EXTENDED("the deadline was not extended, which indicates a process pause or an outage of PostgreSQL, Redis or"
            + " the instance"),
    DISCONNECTED("the connection to the instance failed"),
    FAILED("the work failed"),
    CLOSING("the session is closing");

    private final String description;

    StopCause(String description) {
        this.description = description;
    }

    String description() {
        return description;
    }
}
