import {useState} from "preact/hooks";
import type {Batch, DeliveryPause} from "./api";
import {useBulkOperation} from "./bulk-operation";
import {REASON_LABEL} from "./controls";
import {Modal} from "./modal";
import {ANY_STATUS, type Change, describeEffect} from "./signal-changes";
import {conditions, FILTER_LABELS, type SignalFilter, TIME_FIELDS} from "./signal-selection";
import {statusLabel} from "./signal-status";
import {formatNumber, formatTime, pluralize} from "./text";

export interface BulkSelection {
  change: Change;
  filter: SignalFilter;
}

const countPending = (batch?: Batch) => Object.values(batch?.pending ?? {}).reduce((sum, count) => sum + count, 0);

function describeFilter({status = ANY_STATUS, ...filter}: SignalFilter) {
  const parts = conditions({...filter, status: status === ANY_STATUS ? "any" : statusLabel(status)}).map(
    ([field, value]) => `${FILTER_LABELS[field]}: ${TIME_FIELDS.some(it => it === field) ? formatTime(value) : value}`,
  );
  return parts.join(" · ");
}

function Preview({batch, effect}: {batch: Batch; effect: string}) {
  const count = countPending(batch);
  const sample = batch.sample ?? [];
  const statuses = Object.entries(batch.pending).map(
    ([status, number]) => `${formatNumber(number)} ${statusLabel(status).toLowerCase()}`,
  );
  return (
    <>
      <p>
        <strong>{pluralize(count, "signal")}</strong> ({statuses.join(", ")}) {effect}
      </p>
      {sample.length < count && <h3>Sample</h3>}
      <ul>
        {sample.map(({key, source, eventType, receivedAt}) => (
          <li>
            {key} <span class="dim">{[source, eventType, formatTime(receivedAt)].filter(Boolean).join(", ")}</span>
          </li>
        ))}
      </ul>
    </>
  );
}

/** Shows what a bulk operation will change, and then its progress and its result. Closing the dialog stops it. */
export function BulkDialog({
  change,
  filter,
  pauses,
  onClose,
}: BulkSelection & {pauses: DeliveryPause[]; onClose: () => void}) {
  const {phase, batch, continuedFrom, error, run, stop} = useBulkOperation(change.bulkPath, filter);
  const [reason, setReason] = useState("");
  const pending = countPending(batch);
  const changed = `${pluralize(batch?.total ?? 0, "signal")} ${change.result}`;
  const progress = `${changed}, ${formatNumber(pending)} remaining.`;
  const [message, buttonLabel] = {
    selecting: [!error && `Counting… ${formatNumber(pending)} so far.`],
    selected: pending
      ? ["", `${change.verb} ${pluralize(pending, "signal")}`]
      : ["No signals to change.", continuedFrom && "Finish that operation"],
    running: [`${progress} Closing this dialog stops the operation.`, "Stop"],
    stopped: [`Stopped: ${progress}`, "Continue"],
    finished: [`Finished: ${changed}.`, "Done"],
  }[phase];
  const isConfirmable = phase === "selected" && batch && pending > 0;

  function submit(event: Event) {
    event.preventDefault();
    if (phase === "running") stop();
    else if (phase === "finished") onClose();
    else run(reason.trim());
  }

  return (
    <Modal title={`${change.verb} all matching signals`} onClose={onClose}>
      <p class="dim">{describeFilter(filter)}</p>
      {continuedFrom && (
        <p class="note">This continues the unfinished operation that was started at {formatTime(continuedFrom)}.</p>
      )}
      {isConfirmable && <Preview batch={batch} effect={describeEffect(change, pauses, filter.source)} />}
      <div role="status">
        <p>{message}</p>
        {batch?.left.map(left => (
          <p class="note warn">
            {pluralize(left.count, "signal")} left unchanged: {left.reason}.
          </p>
        ))}
      </div>
      {error && (
        <p role="alert" class="bad">
          {error}
        </p>
      )}
      <form onSubmit={submit}>
        {isConfirmable && (
          <label>
            {REASON_LABEL}
            <input autocomplete="off" maxLength={500} onInput={event => setReason(event.currentTarget.value)} />
          </label>
        )}
        {buttonLabel && (
          // The second click of a double click would trigger the button's next function.
          <button type="submit" class="primary" onClick={event => event.detail > 1 && event.preventDefault()}>
            {buttonLabel}
          </button>
        )}
      </form>
    </Modal>
  );
}
