// The changes that an operator can make to one signal or to a selection.
import type {DeliveryPause, Signal} from "./api";
import {operatorCommand} from "./controls";
import {describeSource} from "./pauses";
import {statusLabel} from "./signal-status";

export const ANY_STATUS = "ANY";

export interface Permissions {
  mayRetry: boolean;
  canManage: boolean;
}

export interface Change {
  verb: string;
  /** Describes the signals after the change. */
  result: string;
  /** The statuses for which the change is offered. */
  statuses: string[];
  /** The last segment of the path for one signal. */
  command: "retry" | "delete";
  bulkPath: string;
  bulkPermission: keyof Permissions;
}

const CHANGES: Change[] = [
  {
    verb: "Retry",
    result: "queued",
    statuses: ["DEAD", "FAILED"],
    command: "retry",
    bulkPath: "signals/retry",
    bulkPermission: "mayRetry",
  },
  {
    verb: "Replay",
    result: "queued",
    statuses: ["COMPLETED", ANY_STATUS],
    command: "retry",
    bulkPath: "queue/replay",
    bulkPermission: "canManage",
  },
  {
    verb: "Delete",
    result: "deleted",
    statuses: ["QUEUED", "FAILED", "DEAD", "COMPLETED", ANY_STATUS],
    command: "delete",
    bulkPath: "queue/delete",
    bulkPermission: "canManage",
  },
];

export const bulkChanges = (status: string, permissions: Permissions) =>
  CHANGES.filter(({statuses, bulkPermission}) => statuses.includes(status) && permissions[bulkPermission]);

export const signalChanges = (status: string, {mayRetry, canManage}: Permissions) =>
  CHANGES.filter(({statuses, command}) => statuses.includes(status) && (command === "retry" ? mayRetry : canManage));

/** Completes a sentence whose subject is the affected signals. Without a source, they can be from any source. */
export function describeEffect({command}: Change, pauses: DeliveryPause[], source?: string) {
  if (command === "delete")
    return "will be erased, and cannot be delivered or replayed afterward. Only keys are kept, to recognize duplicates.";
  const paused = pauses
    .filter(pause => !source || pause.source === null || pause.source === source)
    .map(pause => describeSource(pause.source));
  const timing = paused.length ? `. Delivery from ${paused.join(", ")} is paused until you resume it` : " immediately";
  return `will be queued for delivery${timing}. Idempotency keys do not change.`;
}

/** The server rejects the change if the signal is no longer in the state that the confirmation names. */
export const changeSignal = (change: Change, {id, key, source, status, attempt}: Signal, pauses: DeliveryPause[]) =>
  operatorCommand(
    `${change.verb} signal`,
    `The ${statusLabel(status).toLowerCase()} signal “${key}” from ${source} ${describeEffect(change, pauses, source)}`,
    `signals/${id}/${change.command}`,
    {status, attempt},
  );
