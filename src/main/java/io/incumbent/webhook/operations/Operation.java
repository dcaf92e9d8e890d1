package io.incumbent.webhook.operations;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;

/** The progress of a bulk operation. The comments on the table {@code signal_operations} explain the components. */
record Operation(
        UUID id,
        String filter,
        Optional<UUID> predecessor,
        Instant startedAt,
        Phase phase,
        Optional<UUID> scanBefore,
        long nextArrival,
        StatusCounts pending,
        long changed,
        StatusCounts left,
        Optional<Long> command) {

    enum Phase {
        SELECTING,
        /** The scan is complete, and the remaining signals of the predecessor are being selected. */
        TAKING_OVER,
        /** The selection is complete, and nothing has been changed. A dry run waits here for its confirmation. */
        SELECTED,
        CHANGING,
        FINISHED
    }

    /** @param next where the scan continues, or empty if it has finished */
    Operation afterSelecting(StatusCounts selected, StatusCounts skipped, Optional<UUID> next) {
        var afterScan = predecessor.isPresent() ? Phase.TAKING_OVER : Phase.SELECTED;
        return new Operation(
                id,
                filter,
                predecessor,
                startedAt,
                next.isPresent() ? Phase.SELECTING : afterScan,
                next,
                nextArrival,
                pending.plus(selected),
                changed,
                left.plus(skipped),
                command);
    }

    /** @param next the arrival at which the next batch starts, or empty if this was the last one */
    Operation afterTakingOver(StatusCounts selected, StatusCounts skipped, Optional<Long> next) {
        return new Operation(
                id,
                filter,
                predecessor,
                startedAt,
                next.isPresent() ? Phase.TAKING_OVER : Phase.SELECTED,
                scanBefore,
                next.orElse(0L),
                pending.plus(selected),
                changed,
                left.plus(skipped),
                command);
    }

    boolean isSelecting() {
        return phase == Phase.SELECTING || phase == Phase.TAKING_OVER;
    }

    Operation changingAs(long auditedCommand) {
        return with(Phase.CHANGING, Optional.of(auditedCommand));
    }

    /** @param skipped the signals in this batch that were not changed, by their current status */
    Operation afterChanging(StatusCounts handled, StatusCounts skipped, long lastArrival) {
        return new Operation(
                id,
                filter,
                predecessor,
                startedAt,
                phase,
                scanBefore,
                lastArrival,
                pending.minus(handled),
                changed + handled.total() - skipped.total(),
                left.plus(skipped),
                command);
    }

    Operation finished() {
        return with(Phase.FINISHED, command);
    }

    private Operation with(Phase newPhase, Optional<Long> newCommand) {
        return new Operation(
                id,
                filter,
                predecessor,
                startedAt,
                newPhase,
                scanBefore,
                nextArrival,
                pending,
                changed,
                left,
                newCommand);
    }
}
