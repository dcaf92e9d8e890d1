// Runs a bulk operation step by step: first a dry run that selects the signals, then the confirmed change.
import {useEffect, useRef, useState} from "preact/hooks";
import {type Batch, refresh, request} from "./api";
import type {SignalFilter} from "./signal-selection";

interface Progress {
  phase: "selecting" | "selected" | "running" | "stopped" | "finished";
  /** The most recent response. */
  batch?: Batch;
  /** When the unfinished operation that this one continues was started. */
  continuedFrom?: string | null;
  error?: string;
}

export function useBulkOperation(path: string, filter: SignalFilter) {
  const [progress, setProgress] = useState<Progress>({phase: "selecting"});
  const stopRequested = useRef(false);
  const update = (changes: Partial<Progress>) => setProgress(previous => ({...previous, ...changes}));
  const stop = () => {
    stopRequested.current = true;
  };

  /** Sends requests until the last one or until it is stopped. Returns whether it has sent the last one. */
  async function sendSteps(fields: object, firstCursor?: string) {
    let cursor: string | null | undefined = firstCursor;
    stopRequested.current = false;
    try {
      do {
        const batch: Batch = await request(path, {...filter, ...fields, cursor});
        update(cursor ? {batch} : {batch, continuedFrom: batch.continuedFrom});
        cursor = batch.next;
        // The last step changes no signal. It only records that the operation has finished.
      } while (cursor && (!stopRequested.current || cursor.endsWith(".last")));
      return !cursor;
    } catch (error) {
      update({error: (error as Error).message});
      return false;
    }
  }

  useEffect(() => {
    sendSteps({dryRun: true}).then(done => done && update({phase: "selected"}));
    return stop;
  }, []);

  /** Confirms the selection, or continues after a stop or an error. A step is safe to repeat. */
  async function run(reason: string) {
    const cursor = progress.batch?.confirmation ?? progress.batch?.next;
    // Without a cursor, the server would change signals that the user has not seen.
    if (!cursor) return;
    update({phase: "running", error: undefined});
    update({phase: (await sendSteps(reason ? {reason} : {}, cursor)) ? "finished" : "stopped"});
    refresh();
  }

  return {...progress, run, stop};
}
