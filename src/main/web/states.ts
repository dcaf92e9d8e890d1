import type {GroupStatus, JobCounts} from "./api";
import {formatNumber, pluralize} from "./text";

const STATE_STYLES: Record<string, {label: string; tone: string}> = {
  healthy: {label: "Healthy", tone: "good"},
  no_standby: {label: "No standby", tone: "warn"},
  degraded: {label: "Degraded", tone: "warn"},
  paused: {label: "Maintenance mode", tone: "warn"},
  idle: {label: "Between runs", tone: ""},
  no_leader: {label: "Outage", tone: "outage"},
};
export const UNKNOWN_STYLE = {label: "Unknown", tone: ""};
/** The problems that say more than the state does. */
const PROBLEM_LABELS: Record<string, string> = {
  work_failing: "Work failing",
  job_failed: "Job failed",
  job_overdue: "Job overdue",
  deliveries_failing: "Deliveries failing",
  dead_letters: "Dead letters",
  leader_without_work: "Leader without work",
  standby_store_error: "Standby failing",
};

/** Returns the labels and the color of a group. Problems take precedence, because a failed job is still `idle`. */
export function describeState({state, problems = []}: Pick<GroupStatus, "state" | "problems">) {
  const {label, tone} = STATE_STYLES[state] ?? UNKNOWN_STYLE;
  const labels = problems.flatMap(problem => PROBLEM_LABELS[problem] ?? []);
  if (state === "no_leader") return {labels: [label, ...labels], tone};
  // Dead letters can remain for a long time, so they must not hide a state such as maintenance mode.
  if (problems.includes("dead_letters") && labels.length === 1 && state !== "healthy")
    return {labels: [label, ...labels], tone: "problem"};
  if (labels.length > 0) return {labels, tone: "problem"};
  if (problems.length > 0 && state !== "degraded") return {labels: ["Needs attention"], tone: "problem"};
  return {labels: [label], tone};
}

/** Summarizes the jobs of a crontab, such as "30 jobs, 2 failed, 1 suspended". */
export function describeJobs({total, failed, overdue, suspended}: JobCounts) {
  const counts = Object.entries({failed, overdue, suspended})
    .filter(([, count]) => count > 0)
    .map(([state, count]) => `${formatNumber(count)}\u00a0${state}`);
  const text = [pluralize(total, "job"), ...counts].join(", ");
  if (failed > 0 || overdue > 0) return {text, tone: "bad"};
  return {text, tone: suspended > 0 ? "warn" : "good"};
}
