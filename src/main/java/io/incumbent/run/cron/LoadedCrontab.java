package io.incumbent.run.cron;

import io.incumbent.platform.logging.Log;
import io.incumbent.platform.logging.LogMessage;
import io.incumbent.run.crontab.Crontab;
import io.incumbent.run.crontab.CrontabException;
import io.incumbent.run.crontab.CrontabFile;
import java.util.Optional;
import java.util.function.Predicate;

/** The last valid version of a crontab. One thread reloads it, and any thread may read it. */
public final class LoadedCrontab {

    private static final Log LOG = Log.ofPackage(LoadedCrontab.class);

    /**
     * @param error why the file's current content cannot be used
     * @param conflict present while the host's cron daemon runs the same file
     */
    record State(Crontab crontab, Optional<String> error, Optional<String> conflict) {}

    private final CrontabFile file;
    private volatile State state;
    private String loadedText;

    /** What the previous poll read, or empty if it failed. */
    private Optional<String> previousText;

    /** @throws CrontabException if the file is invalid, or the host's cron daemon runs it */
    public LoadedCrontab(CrontabFile file) throws CrontabException {
        this.file = file;
        this.loadedText = file.read();
        this.previousText = Optional.of(loadedText);
        this.state = new State(file.parse(loadedText), Optional.empty(), Optional.empty());
        var conflict = file.conflict();
        if (conflict.isPresent()) {
            throw new CrontabException(conflict.get());
        }
    }

    State state() {
        return state;
    }

    /** @param isSchedule whether {@code incumbent.schedules} has the name, under which its runs are recorded too */
    void checkNames(Crontab crontab, Predicate<String> isSchedule) throws CrontabException {
        for (var job : crontab.jobs()) {
            if (isSchedule.test(job.name())) {
                throw new CrontabException("%s, line %d: incumbent.schedules also has the name %s. Rename one of them."
                        .formatted(file.path(), job.line(), job.name()));
            }
        }
    }

    void logLoaded() {
        state.crontab().warnings().forEach(LOG::warn);
        LOG.info(LogMessage.of("crontab loaded")
                .with("file", file.path())
                .with("jobs", state.crontab().jobs().size()));
    }

    /**
     * Reads the file, and returns whether the state has changed. A change applies only once two consecutive polls have
     * seen it, so that a file that is being written does not retire its jobs.
     */
    boolean poll(Predicate<String> isSchedule) {
        var before = state;
        var after = reload(before, isSchedule);
        after = new State(after.crontab(), after.error(), file.conflict());
        if (after.equals(before)) {
            return false;
        }
        state = after;
        if (!after.conflict().equals(before.conflict())) {
            after.conflict().ifPresent(text -> LOG.error("not starting any job: " + text));
        }
        if (after.error().isEmpty()) {
            logLoaded();
        } else if (!after.error().equals(before.error())) {
            LOG.error("keeping the last valid crontab: " + after.error().get());
        }
        return true;
    }

    private State reload(State before, Predicate<String> isSchedule) {
        var previous = previousText;
        previousText = Optional.empty();
        try {
            var text = file.read();
            previousText = Optional.of(text);
            // An invalid file is parsed again, because its error may be a missing user or directory.
            if (!previousText.equals(previous)
                    || (text.equals(loadedText) && before.error().isEmpty())) {
                return before;
            }
            var crontab = file.parse(text);
            checkNames(crontab, isSchedule);
            loadedText = text;
            return new State(crontab, Optional.empty(), before.conflict());
        } catch (CrontabException e) {
            return previousText.equals(previous)
                    ? new State(before.crontab(), Optional.ofNullable(e.getMessage()), before.conflict())
                    : before;
        }
    }
}
