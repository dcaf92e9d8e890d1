package io.incumbent.election.simulation;

import io.incumbent.election.simulation.InvariantViolation.Invariant;
import java.util.List;

/** The bugs that let a planned change overlap a session that responds, or let stuck work keep its term. */
final class SlowStopMutants {

    static final List<CoreMutant> ALL = List.of(
            new CoreMutant(
                    "enforces the stop timeout in a failback",
                    "handover/StepDownRequest",
                    "FAILBACK, term, Optional.of(successor), StopLimit.WAIT",
                    "FAILBACK, term, Optional.of(successor), StopLimit.ENFORCE",
                    Invariant.PLANNED_CHANGE_CAUSES_NO_OVERLAP),
            new CoreMutant(
                    "enforces the stop timeout in a switchover",
                    "handover/StepDownRequest",
                    "command.forced() ?",
                    "true ?",
                    Invariant.PLANNED_CHANGE_CAUSES_NO_OVERLAP),
            new CoreMutant(
                    "enforces the stop timeout in a shutdown",
                    "handover/StepDownRequest",
                    "true, StopLimit.INTERRUPT",
                    "true, StopLimit.ENFORCE",
                    Invariant.PLANNED_CHANGE_CAUSES_NO_OVERLAP),
            new CoreMutant(
                    "counts the health checks of an application that is shutting down",
                    "session/SessionTransition",
                    "commands.add(new SessionCommand.ReportClosing());",
                    "",
                    Invariant.PLANNED_CHANGE_CAUSES_NO_OVERLAP),
            new CoreMutant(
                    "suspends the health checks for any stop",
                    "session/SessionTransition",
                    "if (stopping && isRunning() &&",
                    "if (stopping) { commands.add(new SessionCommand.ReportClosing()); }"
                            + " if (stopping && isRunning() &&",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "suspends the health checks while the instance shuts down",
                    "work/WorkTransition",
                    "|| run.reported() == WorkState.OVERDUE",
                    "",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "never asks for an interrupt",
                    "session/Stop",
                    "return limit == StopLimit.INTERRUPT &&",
                    "return false &&",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "asks for an interrupt in a failback",
                    "session/Stop",
                    "return limit == StopLimit.INTERRUPT &&",
                    "return",
                    Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED),
            new CoreMutant(
                    "asks for an interrupt at the stop timeout",
                    "session/Stop",
                    "now - period.toNanos()",
                    "now",
                    Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED),
            new CoreMutant(
                    "extends failed work whose cleanup hangs",
                    "session/SessionTransition",
                    "stop(StopLimit.ENFORCE);",
                    "",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "lets nothing override a pending switchover",
                    "handover/HandoverTransition",
                    "else if (urgent.isPresent())",
                    "else if (false)",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "lets nothing enforce the limit during a shutdown",
                    "handover/HandoverTransition",
                    "draft.drain(awaiting.search(), awaiting.successor(), StopLimit.ENFORCE)",
                    "{}",
                    Invariant.STUCK_WORK_IS_REPLACED),
            new CoreMutant(
                    "lets a pause cancel a switchover",
                    "handover/HandoverTransition",
                    "Phase.AwaitingStop && draft.request().isFailback()",
                    "Phase.AwaitingStop",
                    Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED),
            new CoreMutant(
                    "restarts overdue work to look for another standby",
                    "handover/HandoverTransition",
                    ".holdingWork()",
                    "",
                    Invariant.WAIT_ENDS_ONLY_AS_SPECIFIED),
            new CoreMutant(
                    "lets a pending failback delay other changes",
                    "handover/HandoverTransition",
                    "draft.requests.size() > 1",
                    "false",
                    Invariant.STUCK_WORK_IS_REPLACED));

    private SlowStopMutants() {}
}
