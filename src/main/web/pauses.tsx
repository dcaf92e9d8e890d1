import {type DeliveryPause, request, type Signal} from "./api";
import {ActionButton, operatorCommand, type PendingAction} from "./controls";
import {pluralize} from "./text";

const DELETE_DESCRIPTION = "cannot be delivered or replayed afterward. Only the key is kept, to recognize duplicates.";

const describeSource = (source: string | null) => source ?? "all sources";

export const pauseDelivery = (source: string | null) =>
  operatorCommand(
    "Pause delivery",
    `Signals from ${describeSource(source)} are still accepted, but are not delivered until you resume.`,
    "queue/pause",
    {source},
  );

const resumeDelivery = (source: string | null) =>
  operatorCommand(
    "Resume delivery",
    `The waiting signals from ${describeSource(source)} will be delivered.`,
    "queue/resume",
    {source},
  );

export const deleteSignal = (id: string) =>
  operatorCommand("Delete signal", `This signal ${DELETE_DESCRIPTION}`, `signals/${id}/delete`);

interface Batch {
  count: number;
  next: string | null;
  changedBefore?: string;
}

/** Sends all batches of a deletion or of its dry run. */
async function sendBatches(body: object) {
  let total = 0;
  let batch: Batch = {count: 0, next: null};
  do {
    batch = await request("queue/delete", {changedBefore: batch.changedBefore, ...body, cursor: batch.next});
    total += batch.count;
  } while (batch.next);
  return {total, changedBefore: batch.changedBefore};
}

/** Returns the filter for all signals with the same status, source and error as the given one. */
export const sameCause = ({status, source, detail}: Signal) => ({status, source, exactError: detail ?? ""});

/** Returns an action that counts the signals with the same cause as the given one, and deletes only those. */
export const deleteAll = (signal: Signal, selectionText: string): PendingAction => ({
  title: "Delete all",
  description: "Counting the signals…",
  prepare: async () => {
    const {total, changedBefore} = await sendBatches({...sameCause(signal), dryRun: true});
    return {
      title: `Delete ${pluralize(total, "signal")}`,
      description: `${selectionText} will be erased, and ${DELETE_DESCRIPTION}`,
      run: () => sendBatches({...sameCause(signal), changedBefore, maxCount: total}),
    };
  },
});

export const isPaused = (pauses: DeliveryPause[], source: string | null) =>
  pauses.some(pause => pause.source === null || pause.source === source);

/** Lists the pauses of delivery. */
export const Pauses = ({pauses, canManage}: {pauses: DeliveryPause[]; canManage: boolean}) => (
  <>
    {pauses.map(({source, reason}) => (
      <p key={source} class="row spread">
        <span>
          <span class="pill warn">Paused</span> Delivery from {describeSource(source)}
          {reason && <span class="dim"> ({reason})</span>}
        </span>
        {canManage && (source === null || !isPaused(pauses, null)) && (
          <ActionButton action={resumeDelivery(source)}>Resume delivery</ActionButton>
        )}
      </p>
    ))}
  </>
);
