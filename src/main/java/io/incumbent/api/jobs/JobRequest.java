package io.incumbent.api.jobs;

import io.incumbent.api.http.JsonBody;
import io.incumbent.schedule.query.JobAction;
import io.incumbent.schedule.query.JobCommand;
import java.time.Duration;
import java.util.Optional;

/**
 * The body of an operator command for a job.
 *
 * @param duration how long a suspension lasts, or empty if it lasts until the job is resumed
 */
public record JobRequest(JobAction action, Optional<String> reason, Optional<Duration> duration) {

    private static final int MAX_REASON_LENGTH = 500;
    private static final int MAX_SUSPENSION_SECONDS = Math.toIntExact(JobCommand.MAX_SUSPENSION.toSeconds());

    /** @throws ProblemException if the body is invalid */
    public static JobRequest parse(JobAction action, byte[] json) {
        if (action != JobAction.SUSPEND) {
            var reason = JsonBody.parse(json, "reason").field("reason").asSingleLine(MAX_REASON_LENGTH);
            return new JobRequest(action, reason, Optional.empty());
        }
        var body = JsonBody.parse(json, "reason", "forSeconds");
        var reason = body.field("reason").asSingleLine(MAX_REASON_LENGTH).filter(text -> !text.isBlank());
        if (reason.isEmpty()) {
            throw body.field("reason").invalid("the reason for the suspension");
        }
        return new JobRequest(action, reason, body.field("forSeconds").asSeconds(1, MAX_SUSPENSION_SECONDS));
    }
}
