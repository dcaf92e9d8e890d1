import type {WorkFailure} from "./api";
import {formatTime} from "./text";

const CAUSES: Record<string, string> = {
  reported: "Reported a failure",
  disconnected: "Disconnected",
  crashed: "Instance crashed",
  unresponsive: "Stopped responding",
  unhealthy: "Failed health checks",
  not_ready: "Not ready in time",
};

const describeCause = ({cause, exitCode}: WorkFailure) =>
  exitCode === null ? (CAUSES[cause] ?? cause) : `Exit code ${exitCode}`;

/** Lists the recent failures of the work, if there are any. */
export function Failures({failures}: {failures?: WorkFailure[]}) {
  if (!failures?.length) return null;
  return (
    <section aria-label="Recent work failures">
      <h2>Recent work failures</h2>
      <table class="failures">
        <thead>
          <tr>
            <th>Host</th>
            <th>Time</th>
            <th>Cause</th>
          </tr>
        </thead>
        <tbody>
          {failures.map(failure => (
            <tr>
              <th scope="row" title={`${failure.instance}, term ${failure.term}`}>
                {failure.hostname}
              </th>
              <td>{formatTime(failure.failedAt)}</td>
              <td>{describeCause(failure)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
