import type {RejectedWebhooks} from "./api";
import {formatTime} from "./text";

/** Lists the webhooks that were authenticated but not stored, if there are any. */
export function Rejections({entries}: {entries?: RejectedWebhooks[]}) {
  if (!entries?.length) return null;
  return (
    <section aria-label="Rejected webhooks">
      <h2>Rejected webhooks</h2>
      <table class="failures">
        <thead>
          <tr>
            <th>Source</th>
            <th>Last rejected</th>
            <th>Reason</th>
          </tr>
        </thead>
        <tbody>
          {entries.map(entry => (
            <tr>
              <th scope="row">{entry.source}</th>
              <td>{formatTime(entry.lastAt)}</td>
              <td title={`Since ${formatTime(entry.firstAt)}`}>
                {entry.count} × {entry.reason}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
