import {useRef} from "preact/hooks";
import {type DeliveryPause, request} from "./api";
import {type Action, ActionButton, operatorCommand} from "./controls";

export const describeSource = (source: string | null) => source ?? "all sources";

export const isPaused = (pauses: DeliveryPause[], source: string | null) =>
  pauses.some(pause => pause.source === null || pause.source === source);

/** Returns the most recent pauses, because the status omits them while PostgreSQL is unavailable. */
export function useLastKnownPauses(current?: DeliveryPause[]) {
  const lastKnown = useRef<DeliveryPause[]>([]);
  if (current) lastKnown.current = current;
  return lastKnown.current;
}

export const pauseSource = (source: string) =>
  operatorCommand(
    "Pause delivery",
    `Signals from ${source} are still accepted, but are not delivered until you resume.`,
    "queue/pause",
    {source},
  );

/** Offers to pause all sources or one of them, unless they already have a pause of their own. */
export function PauseButton({pauses, sources}: {pauses: DeliveryPause[]; sources: string[]}) {
  const options = [null, ...sources]
    .filter(source => !pauses.some(pause => pause.source === source))
    .map(source => (source === null ? ["All sources", ""] : [`Only ${source}`, source]));
  const action: Action = {
    ...pauseSource("the selected sources"),
    choice: {label: "Sources", options: Object.fromEntries(options)},
    run: (reason, _checked, source) => request("queue/pause", {source: source || null, ...(reason && {reason})}),
  };
  return options.length > 0 && <ActionButton action={action}>Pause delivery</ActionButton>;
}

function resumeDelivery(source: string | null, pauses: DeliveryPause[]) {
  const remaining = source === null ? pauses.flatMap(pause => pause.source ?? []) : [];
  const exception = remaining.length ? `, except those from ${remaining.join(", ")}, which will remain paused` : "";
  return operatorCommand(
    "Resume delivery",
    `The waiting signals from ${describeSource(source)} will be delivered${exception}.`,
    "queue/resume",
    {source},
  );
}

/** Lists the pauses of delivery. */
export const Pauses = ({pauses, stale, canManage}: {pauses: DeliveryPause[]; stale: boolean; canManage: boolean}) => (
  <>
    {pauses.map(({source, reason}) => (
      <p key={source} class="row spread">
        <span>
          <span class="pill warn">{stale ? "Paused (last known)" : "Paused"}</span> Delivery from{" "}
          {describeSource(source)}
          {reason && <span class="dim"> ({reason})</span>}
        </span>
        {canManage && (source === null || !isPaused(pauses, null)) && (
          <ActionButton action={resumeDelivery(source, pauses)}>Resume delivery</ActionButton>
        )}
      </p>
    ))}
  </>
);
