import type {JobRun} from "./api";
import {formatDuration, formatSeconds, formatTime} from "./text";

export function describeResult({outcome, exitCode, leftoversKilled}: JobRun): [tone: string, text: string] {
  if (outcome === "running") return ["", "Running"];
  if (leftoversKilled) return [exitCode === 0 ? "warn" : "bad", `Exit code ${exitCode}, remaining processes killed`];
  if (outcome === "exited") return [exitCode === 0 ? "good" : "bad", `Exit code ${exitCode}`];
  if (outcome === "timed_out") return ["bad", `Timed out (${exitCode})`];
  return ["warn", outcome.charAt(0).toUpperCase() + outcome.slice(1).replaceAll("_", " ")];
}

function describeDuration({outcome, millis}: JobRun) {
  if (millis === null) return "Unknown";
  return outcome === "running" ? formatSeconds(millis) : formatDuration(millis);
}

/** Lists the recent runs of a job. A group that runs no job has no such section. */
export function Runs({runs}: {runs?: JobRun[] | null}) {
  if (!runs?.length) return null;
  return (
    <section aria-label="Recent runs">
      <h2>Recent runs</h2>
      <table class="runs">
        <thead>
          <tr>
            <th>Host</th>
            <th>Started</th>
            <th>Duration</th>
            <th>Result</th>
          </tr>
        </thead>
        <tbody>
          {runs.map(run => {
            const [tone, text] = describeResult(run);
            return (
              <tr key={run.term}>
                <th scope="row" class="truncate" title={`${run.hostname}, term ${run.term}`}>
                  {run.hostname}
                </th>
                <td>{formatTime(run.startedAt)}</td>
                <td>{describeDuration(run)}</td>
                <td>
                  <span class={`dot ${tone}`}>{text}</span>
                </td>
              </tr>
            );
          })}
        </tbody>
      </table>
    </section>
  );
}
