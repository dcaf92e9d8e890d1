// The HTTP API client. The response types follow the OpenAPI document.
import {useEffect, useState} from "preact/hooks";

export interface StoreStatus {
  reachable: boolean;
  since: string;
  code: string | null;
}

export interface Leadership {
  group: string;
  instance: string;
  role: string;
  trustedForMillis: number;
  worstCaseFailoverMillis: number;
  asOf: string;
  leader: {instance: string} | null;
  stores: Record<"redis" | "postgresql", StoreStatus | null>;
}

export interface GroupStatus {
  state: string;
  title: string;
  reason: string;
  action: string | null;
  runbook: string | null;
  leader: {name: string; hostname: string; term: number; since: string} | null;
  pause: {since: string; reason: string | null} | null;
  outage: Outage | null;
  /** Null if the instance cannot query PostgreSQL. */
  instances: Instance[] | null;
  /** Missing if the response comes from a release that does not record runs. */
  runs?: JobRun[] | null;
  /** Missing if the response comes from a release that cannot pause delivery. */
  deliveries?: {pauses: DeliveryPause[]} | null;
  /** Missing if the response comes from a release that does not report the work. */
  work?: Work | null;
}

export interface Work {
  state: string | null;
  failing: boolean;
  failures: WorkFailure[];
}

export interface WorkFailure {
  term: number;
  instance: string;
  hostname: string;
  failedAt: string;
  cause: string;
  exitCode: number | null;
}

export interface DeliveryPause {
  /** Null if all sources are paused. */
  source: string | null;
  reason: string | null;
}

export interface JobRun {
  term: number;
  hostname: string;
  startedAt: string;
  millis: number | null;
  outcome: string;
  exitCode: number | null;
}

export interface Outage {
  from: string;
  to: string | null;
  millis: number;
  ongoing: boolean;
  planned: boolean;
  description: string;
}

export interface Instance {
  instance: string;
  hostname: string;
  version: string;
  secondsSinceHeartbeat: number;
  /** Missing if the response comes from a release without priorities. */
  priority?: number;
  role: string;
  roleLabel: string;
  actions: string[];
}

export interface HistoryEntry {
  kind: string;
  term: number;
  instance: string;
  from: string;
  to: string | null;
  outage?: Outage;
  idle?: boolean;
  workOverran?: boolean;
}

export interface Signal {
  id: string;
  source: string;
  key: string;
  status: string;
  receivedAt: string;
  dueAt: string | null;
  attempt: number;
  detail: string | null;
}

export interface SignalDetails extends Signal {
  contentType?: string;
  headers?: Record<string, string>;
  body: unknown;
  bodyBase64?: string;
  attempts: {attempt: number; from: string; outcome: string; detail: string | null}[];
}

export interface Snapshot {
  queue: Queue | null;
}

export interface Queue {
  queued: number;
  failed: number;
  processing: number;
  held: number;
  dead: number;
  oldestDueSeconds: number;
}

export interface TrafficBucket {
  source: string;
  minute: string;
  received: number;
  completed: number;
  open: number;
  completedAt: string | null;
  failedAt: string | null;
}

export interface Access {
  role: string;
  maySee: boolean;
  mayRead: boolean;
  mayRetry: boolean;
  maySteer: boolean;
}

const BASE_PATH = location.pathname.replace(/\/?$/, "/");
const TOKEN_KEY = "incumbent-token";
const GET_TIMEOUT_MILLIS = 6_000;
const POST_TIMEOUT_MILLIS = 35_000;
const STALE_GRACE_MILLIS = 2_500;
const MAX_SAFE_DIGITS = 15;

/** The cause of errors that the status panel explains, so that the other sections need not repeat the explanation. */
const OUTAGE = Symbol();
export const UNAVAILABLE = "Currently unavailable.";

export const runbookUrl = (name: string) => `${BASE_PATH}runbooks#${name.toLowerCase()}`;

export const getToken = () => sessionStorage.getItem(TOKEN_KEY) ?? "";
export const saveToken = (token: string) => sessionStorage.setItem(TOKEN_KEY, token);

/** Makes every poller on the page fetch its data immediately. */
export const refresh = () => dispatchEvent(new Event("refresh"));
new EventSource(`${BASE_PATH}leadership/events`).onmessage = refresh;

/** A JSON reviver that keeps the source text of long numbers, which would otherwise lose precision. */
const preserveLongNumbers = (_key: string, value: unknown, context?: {source?: string}) =>
  typeof value === "number" && (context?.source?.length ?? 0) > MAX_SAFE_DIGITS
    ? Reflect.get(JSON, "rawJSON")(context?.source)
    : value;

/** Sends a GET request, or a POST request if there is a body. Errors have a message that can be shown to the user. */
export async function request<T>(path: string, body?: object, token = getToken()): Promise<T> {
  const caution = body && !("dryRun" in body) ? " The request may still have taken effect." : "";
  const response = await fetch(BASE_PATH + path, {
    headers: {
      Accept: "application/json",
      "Content-Type": "application/json",
      ...(token && {Authorization: `Bearer ${token}`}),
    },
    signal: AbortSignal.timeout(body ? POST_TIMEOUT_MILLIS : GET_TIMEOUT_MILLIS),
    ...(body && {method: "POST", body: JSON.stringify(body)}),
  }).catch(() => Promise.reject(new Error(`This instance is not responding.${caution}`, {cause: OUTAGE})));
  const json = await response
    .text()
    .then(text => JSON.parse(text, path.startsWith("signals/") ? preserveLongNumbers : undefined))
    .catch(() => undefined);
  if (!response.ok || !json)
    throw new Error(
      json?.detail ??
        `Unexpected response (HTTP ${response.status}). It did not come from an Incumbent instance.${caution}`,
      {cause: json?.type?.endsWith("/ledger-unavailable") && OUTAGE},
    );
  return json;
}

export interface Polled<T> {
  /** The last successful response. */
  value?: T;
  /** The same as `value`, but undefined once it may be out of date. */
  fresh?: T;
  /** When `value` was requested, according to the browser's clock. */
  requestedAt: number;
  error?: string;
}

/**
 * Polls a path, or does nothing if the path is false. Only one request is in flight at a time, so a late response
 * never replaces a newer one.
 */
export function usePolled<T>(path: string | false, intervalMillis: number): Polled<T> {
  const [state, setState] = useState<Polled<T> & {path?: string}>({requestedAt: 0});
  useEffect(() => {
    if (!path) return;
    let inFlight = false;
    let pollRequested = false;
    let canceled = false;
    const poll = async () => {
      pollRequested = true;
      while (pollRequested && !inFlight && !canceled) {
        inFlight = true;
        pollRequested = false;
        const requestedAt = Date.now();
        const result = await request<T>(path).then(
          value => ({value, requestedAt, error: undefined}),
          (error: Error) => ({error: error.cause === OUTAGE ? UNAVAILABLE : error.message}),
        );
        if (!canceled)
          setState(previous => ({...(previous.path === path ? previous : {requestedAt: 0}), ...result, path}));
        inFlight = false;
      }
    };
    const timer = setInterval(poll, intervalMillis);
    addEventListener("refresh", poll);
    poll();
    return () => {
      canceled = true;
      clearInterval(timer);
      removeEventListener("refresh", poll);
    };
  }, [path]);

  if (state.path !== path) return {requestedAt: 0};
  const isFresh = Date.now() - state.requestedAt < intervalMillis + STALE_GRACE_MILLIS;
  return {...state, fresh: isFresh ? state.value : undefined};
}
