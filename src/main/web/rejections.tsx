import type {Deliveries} from "./api";
import {formatNumber, formatTime} from "./text";

const UNKNOWN_SOURCE = "(unknown)";
const RECENT_MILLIS = 3_600_000;

/** Anyone can send a request to an unknown source, so those requests do not count. */
export function hasRecentRejections(deliveries: Deliveries | null | undefined, now: number) {
  const {rejected = [], unauthenticated = []} = deliveries ?? {};
  return [...rejected, ...unauthenticated.filter(({source}) => source !== UNKNOWN_SOURCE)].some(
    ({lastAt}) => now - Date.parse(lastAt) < RECENT_MILLIS,
  );
}

/** Lists the webhooks that were not stored, if there are any. */
export function Rejections({deliveries}: {deliveries?: Deliveries | null}) {
  const {rejected = [], unauthenticated = []} = deliveries ?? {};
  if (rejected.length + unauthenticated.length === 0) return null;
  return (
    <section aria-label="Rejected webhooks" class="listing rejections">
      <h2>Rejected webhooks</h2>
      <table>
        <thead>
          <tr>
            <th>Source</th>
            <th>Requests</th>
            <th class="cause">Cause</th>
            <th class="time">Last rejected</th>
          </tr>
        </thead>
        <tbody>
          {[...rejected, ...unauthenticated].map((entry, index) => (
            <tr>
              <th scope="row">{entry.source}</th>
              <td data-label="Requests" title={`Since ${formatTime(entry.firstAt)}`}>
                {formatNumber(entry.count)}
              </td>
              <td>
                {index >= rejected.length && "Not authenticated. "}
                {entry.description ?? entry.reason}
              </td>
              <td data-label="Last rejected">{formatTime(entry.lastAt)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </section>
  );
}
