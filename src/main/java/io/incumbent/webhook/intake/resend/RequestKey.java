package io.incumbent.webhook.intake.resend;

import io.incumbent.webhook.intake.row.Fingerprint;
import io.incumbent.webhook.intake.row.NewSignal;
import io.incumbent.webhook.intake.row.SignalRow;
import java.util.List;

/** Identifies a request without an idempotency key, including the copies that a load balancer has made of it. */
public record RequestKey(Fingerprint fingerprint, String text) {

    /** @param signal a signal whose key has a fingerprint */
    public static RequestKey of(NewSignal signal) {
        return new RequestKey(
                signal.key().fingerprint().orElseThrow(), signal.key().text());
    }

    static List<RequestKey> of(List<SignalRow> rows) {
        return rows.stream().map(row -> of(row.signal())).toList();
    }

    public String source() {
        return fingerprint.source();
    }
}
