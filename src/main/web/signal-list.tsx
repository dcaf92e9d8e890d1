import type {Signal} from "./api";
import {PAGE_SIZE, Pager} from "./pager";
import {navigate} from "./route";
import {useSignalCount, useSignalPage} from "./signal-search";
import {type SignalRoute, signalsUrl, toQuery} from "./signal-selection";
import {StatusPill} from "./signal-status";
import {formatNumber, formatTime} from "./text";

const Row = ({signal, url}: {signal: Signal; url: string}) => (
  <tr>
    <th scope="row">
      <a href={url}>{signal.key}</a>
    </th>
    <td>
      <StatusPill status={signal.status} />
    </td>
    <td data-label="Source">{signal.source}</td>
    <td data-label="Event type">{signal.eventType}</td>
    <td data-label="Error">{signal.status !== "COMPLETED" && signal.detail}</td>
    <td data-label="Received">{formatTime(signal.receivedAt)}</td>
  </tr>
);

/** Shows one page of the signals that match the filter, newest first. */
export function SignalList({filter, cursors}: Required<Omit<SignalRoute, "signal">>) {
  const query = toQuery(filter);
  const {value, complete, error} = useSignalPage(query, cursors.at(-1));
  const count = useSignalCount(query);
  const signals = value?.signals ?? [];
  const next = complete && value?.next;
  const offset = cursors.length * PAGE_SIZE;
  const last = offset + signals.length;
  // The count and the page are separate queries, so the count can lag behind.
  const total = `${count.complete ? "" : "at least "}${formatNumber(Math.max(last, count.value ?? 0))}`;
  const showPage = (pageCursors: string[]) => () => navigate(signalsUrl({filter, cursors: pageCursors}));
  const emptyMessage = `No ${offset ? "more " : ""}signals ${query ? "match" : "are stored"}.`;

  return (
    <div class={error ? "listing stale" : "listing"}>
      {signals.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Key</th>
              <th class="state">Status</th>
              <th>Source</th>
              <th>Event type</th>
              <th class="error">Error</th>
              <th class="time">Received</th>
            </tr>
          </thead>
          <tbody>
            {signals.map(signal => (
              <Row key={signal.id} signal={signal} url={signalsUrl({filter, cursors, signal: signal.id})} />
            ))}
          </tbody>
        </table>
      )}
      <p class="dim" aria-live="polite">
        {error ?? (complete ? signals.length === 0 && emptyMessage : "Searching…")}
      </p>
      {(last > 0 || !complete) && (
        <Pager
          label={signals.length > 0 ? `${formatNumber(offset + 1)}–${formatNumber(last)} of ${total}` : ""}
          steps={[
            ["Newer", offset > 0 && showPage(cursors.slice(0, -1))],
            ["Older", !!next && showPage([...cursors, next])],
          ]}
        />
      )}
    </div>
  );
}
