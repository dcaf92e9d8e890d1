import {type DeliveryPause, request, type Signal} from "./api";
import {type Action, ActionButton, operatorCommand} from "./controls";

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

/** Returns an action that deletes all signals with the same status, source and error as the given one. */
export const deleteAll = ({status, source, detail}: Signal, selectionText: string, now: number): Action => ({
  title: "Delete all",
  description: `${selectionText} will be erased, and ${DELETE_DESCRIPTION}`,
  run: async () => {
    const selection = {status, source, receivedBefore: new Date(now).toISOString(), ...(detail && {error: detail})};
    let cursor: string | null = null;
    do {
      const batch: {next: string | null} = await request("queue/delete", {...selection, cursor});
      cursor = batch.next;
    } while (cursor);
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
