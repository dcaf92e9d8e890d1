// Lists and counts signals. A slow search responds with a partial result and a cursor, so it takes several requests.
import {useEffect, useState} from "preact/hooks";
import {describeFailure, request, type Signal, type SignalCount, type SignalPage} from "./api";
import {PAGE_SIZE} from "./pager";

const MIN_INTERVAL_MILLIS = 5_000;
/** A search is repeated after this multiple of its duration, which limits the load of an open page on PostgreSQL. */
const INTERVAL_FACTOR = 20;

export interface Search<T> {
  /** A partial result until `complete` is true. */
  value?: T;
  complete?: boolean;
  error?: string;
}

const withCursor = (path: string, cursor?: string | null) =>
  cursor ? `${path}&cursor=${encodeURIComponent(cursor)}` : path;

/** Runs a search, and repeats it until the key changes. Only the first run shows its partial results. */
function useSearch<T>(key: string, search: () => AsyncIterable<T>): Search<T> {
  const [state, setState] = useState<Search<T> & {key?: string}>({});
  useEffect(() => {
    let latestRun = 0;
    let timer: number;
    let hasResult = false;
    const cancel = () => {
      clearTimeout(timer);
      return ++latestRun;
    };
    const run = async () => {
      const thisRun = cancel();
      const startedAt = Date.now();
      try {
        let value: T | undefined;
        for await (value of search()) {
          if (thisRun !== latestRun) return;
          if (!hasResult) setState({key, value});
        }
        hasResult = true;
        setState({key, value, complete: true});
      } catch (error) {
        if (thisRun !== latestRun) return;
        setState(previous => ({...(previous.key === key && previous), key, error: describeFailure(error as Error)}));
        timer = setTimeout(run, MIN_INTERVAL_MILLIS);
        return;
      }
      timer = setTimeout(run, Math.max(MIN_INTERVAL_MILLIS, INTERVAL_FACTOR * (Date.now() - startedAt)));
    };
    addEventListener("refresh", run);
    run();
    return () => {
      cancel();
      removeEventListener("refresh", run);
    };
  }, [key]);
  return state.key === key ? state : {};
}

export const useSignalPage = (query: string, cursor?: string) =>
  useSearch<SignalPage>(withCursor(query, cursor), async function* () {
    let signals: Signal[] = [];
    let next = cursor ?? null;
    do {
      const page = await request<SignalPage>(withCursor(`signals?limit=${PAGE_SIZE - signals.length}&${query}`, next));
      signals = [...signals, ...page.signals];
      next = page.next;
      yield {signals, next};
    } while (next && signals.length < PAGE_SIZE);
  });

export const useSignalCount = (query: string) =>
  useSearch<number>(query, async function* () {
    let total = 0;
    let next: string | null = null;
    do {
      const part: SignalCount = await request(withCursor(`queue/count?${query}`, next));
      total += part.count;
      next = part.next;
      yield total;
    } while (next);
  });
