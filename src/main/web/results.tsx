// How the pages describe the result of a run.
import type {JobRun, Run} from "./api";
import {formatDuration, formatSeconds} from "./text";

export const RESULT_STYLES: Record<string, {label: string; tone: string}> = {
  succeeded: {label: "Succeeded", tone: "good"},
  failed: {label: "Failed", tone: "bad"},
  timed_out: {label: "Timed out", tone: "bad"},
  interrupted: {label: "Interrupted", tone: "bad"},
  unknown: {label: "Unknown", tone: "bad"},
  missed: {label: "Missed", tone: "bad"},
  skipped: {label: "Skipped", tone: "warn"},
  pending: {label: "Pending", tone: ""},
  running: {label: "Running", tone: ""},
  queued: {label: "Signal queued", tone: "good"},
};

const labelOf = (code: string) => code.charAt(0).toUpperCase() + code.slice(1).replaceAll("_", " ");

const describeCause = ({result, detail, exitCode}: Run) =>
  detail ?? (result === "failed" && exitCode !== null && `exit code ${exitCode}`);

/** Shows the result of a run, with its cause on a second line. */
export function Result({run}: {run: Run}) {
  const {label, tone} = RESULT_STYLES[run.result] ?? {label: labelOf(run.result), tone: "warn"};
  const cause = describeCause(run);
  return (
    <>
      <span class={`dot ${tone}`}>{label}</span> {cause && <small>{cause}</small>}
    </>
  );
}

export function describeDuration({result, millis}: Run) {
  if (millis === null) return undefined;
  return result === "running" ? formatSeconds(millis) : formatDuration(millis);
}

/** Describes a run of `incumbent run --once` as the list of groups reports it. */
export function describeOutcome({outcome, exitCode, leftoversKilled}: JobRun): [tone: string, text: string] {
  if (outcome === "running") return ["", "Running"];
  if (leftoversKilled) return [exitCode === 0 ? "warn" : "bad", `Exit code ${exitCode}, remaining processes killed`];
  if (outcome === "exited") return [exitCode === 0 ? "good" : "bad", `Exit code ${exitCode}`];
  if (outcome === "timed_out") return ["bad", `Timed out (${exitCode})`];
  return ["warn", labelOf(outcome)];
}
