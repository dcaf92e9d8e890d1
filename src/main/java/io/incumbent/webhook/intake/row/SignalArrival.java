package io.incumbent.webhook.intake.row;

import java.time.Instant;
import java.util.UUID;

/** A signal, and the time at which a request for it arrived, on the database's clock. */
public record SignalArrival(UUID id, Instant time) {}
