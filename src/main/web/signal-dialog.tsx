// biome-ignore-all lint/a11y/noNoninteractiveTabindex: Keyboard users must be able to focus a scrollable <pre>.
import {type DeliveryPause, type SignalDetails, usePolled} from "./api";
import {ActionButton} from "./controls";
import {Modal} from "./modal";
import {isPaused, pauseSource} from "./pauses";
import {changeSignal, type Permissions, signalChanges} from "./signal-changes";
import {SignalBody} from "./signal-body";
import {StatusPill} from "./signal-status";
import {formatSeconds, formatTime, pluralize} from "./text";

const OUTCOME_LABELS: Record<string, string> = {
  processing: "In progress",
  completed: "Completed",
  failed: "Failed",
  lost: "Claim expired",
  dead: "Dead-lettered",
};

interface Context {
  pauses: DeliveryPause[];
  permissions: Permissions;
  now: number;
}

function Details({signal, pauses, permissions, now}: Context & {signal: SignalDetails}) {
  const {source, status, contentType} = signal;
  const paused = isPaused(pauses, source);
  const headers = Object.entries({...(contentType && {"Content-Type": contentType}), ...signal.headers});
  return (
    <>
      <p class="row spread">
        <span>
          <StatusPill status={status} /> {signal.eventType}
        </span>
        <span class="row">
          {signalChanges(status, permissions).map(change => (
            <ActionButton key={change.verb} action={changeSignal(change, signal, pauses)}>
              {change.verb}
            </ActionButton>
          ))}
          {permissions.canManage && !paused && <ActionButton action={pauseSource(source)}>Pause source</ActionButton>}
        </span>
      </p>
      <p class="dim">
        Received from {source} at {formatTime(signal.receivedAt)}
        {paused
          ? ". Delivery from this source is paused."
          : status === "FAILED" && `, next attempt in ${formatSeconds(Date.parse(signal.dueAt ?? "") - now)}`}
        <br />
        <code>{signal.id}</code>
      </p>
      <h3>Body</h3>
      {status === "DELETED" ? <p>The body was erased.</p> : <SignalBody key={signal.id} signal={signal} />}
      {headers.length > 0 && (
        <>
          <h3>Headers</h3>
          <pre tabIndex={0}>{headers.map(header => header.join(": ")).join("\n")}</pre>
        </>
      )}
      <h3>{pluralize(signal.attempt, "attempt")}</h3>
      {signal.attempts.toReversed().map(attempt => (
        <p>
          <span class="dim">{formatTime(attempt.from)}</span> {OUTCOME_LABELS[attempt.outcome] ?? attempt.outcome}
          {attempt.detail && `: ${attempt.detail}`}
        </p>
      ))}
    </>
  );
}

export function SignalDialog({id, onClose, ...context}: Context & {id: string; onClose: () => void}) {
  const {value: signal, error} = usePolled<SignalDetails>(`signals/${encodeURIComponent(id)}`, 15_000);
  return (
    <Modal title={`Signal ${signal?.key ?? ""}`} onClose={onClose}>
      <p role="status">{error ?? (!signal && "Loading…")}</p>
      {signal && <Details signal={signal} {...context} />}
    </Modal>
  );
}
