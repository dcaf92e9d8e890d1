package io.incumbent.run.crontab;

import io.incumbent.platform.config.Spelling;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/** Finds the annotations among the comments of a crontab, and decides which job each applies to. */
final class Comments {

    private static final Pattern ANNOTATION = Pattern.compile("(?s)#\\s*+incumbent:(.*)");

    /** An editor produces this when it comments out a job together with its annotation. */
    private static final Pattern DISABLED = Pattern.compile("#\\s*+#[#\\s]*+incumbent:");

    private static final Pattern WORD_AND_OPTION =
            Pattern.compile("#\\s*+@?([A-Za-z]{7,11}+)(?:\\W++|\\s++cron\\W++)\\w++\\s*+=");

    private static final Pattern AFTER_COMMAND = Pattern.compile("#\\s*+incumbent:\\s*+\\w++=");
    private static final int MAX_TYPOS = 2;

    private final Problems problems;
    private Annotation pending = Annotation.NONE;
    private int pendingLine;
    private OptionalInt disabledLine = OptionalInt.empty();

    Comments(Problems problems) {
        this.problems = problems;
    }

    void add(int line, String comment) throws LineException {
        var annotation = ANNOTATION.matcher(comment);
        if (annotation.matches()) {
            pending = pending.with(annotation.group(1));
            pendingLine = line;
        } else if (DISABLED.matcher(comment).lookingAt()) {
            disabledLine = OptionalInt.of(line);
        } else if (JobLine.isInComment(comment)) {
            clear();
        } else if (isNearMiss(comment)) {
            throw new LineException(
                    "the comment resembles an annotation, but does not start like %s. Correct or reword it."
                            .formatted(Annotation.EXAMPLE));
        }
    }

    private static boolean isNearMiss(String comment) {
        var match = WORD_AND_OPTION.matcher(comment);
        return match.lookingAt() && Spelling.distance(match.group(1), "incumbent") <= MAX_TYPOS;
    }

    /** Returns the annotation of the job on this line. */
    Annotation takeFor(int line, String job) {
        disabledLine.ifPresent(number -> problems.warn(
                number, "the annotation is ignored, because it starts with more than one #. Keep only one."));
        if (AFTER_COMMAND.matcher(job).find()) {
            problems.warn(line, "an annotation after the command is ignored. Move it to the line before the job.");
        }
        var annotation = pending;
        clear();
        return annotation;
    }

    /** Handles a blank line or the end of the file. */
    void endParagraph() {
        if (!pending.equals(Annotation.NONE)) {
            problems.warn(
                    pendingLine,
                    "the annotation is ignored, because no job follows it. Put it before its job, without a blank"
                            + " line between them.");
        }
        clear();
    }

    private void clear() {
        pending = Annotation.NONE;
        disabledLine = OptionalInt.empty();
    }
}
