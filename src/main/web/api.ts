// The HTTP API client.
import {useEffect, useState} from "preact/hooks";

export type * from "./responses";

const BASE_PATH = location.pathname.replace(/\/?$/, "/");
const TOKEN_KEY = "incumbent-token";
export const GET_TIMEOUT_MILLIS = 6_000;
const POST_TIMEOUT_MILLIS = 35_000;
const STALE_GRACE_MILLIS = 2_500;
const MAX_SAFE_DIGITS = 15;

/** The cause of a failed request. */
export type Failure = "no_response" | "database" | "not_found" | "unauthenticated" | "other";

/** The status panel explains these failures, so that the other sections need not repeat the explanation. */
const OUTAGES: Failure[] = ["no_response", "database"];
export const UNAVAILABLE = "Currently unavailable.";

export const runbookUrl = (name: string) => `${BASE_PATH}runbooks#${name.toLowerCase()}`;

/** Returns the path below which the observer serves a group. */
export const groupPath = (group: string) => `groups/${encodeURIComponent(group)}`;

export const getToken = () => sessionStorage.getItem(TOKEN_KEY) ?? "";
export const saveToken = (token: string) => sessionStorage.setItem(TOKEN_KEY, token);

/** Makes every poller on the page fetch its data immediately. */
export const refresh = () => dispatchEvent(new Event("refresh"));

export function refreshOnLeadershipEvents() {
  new EventSource(`${BASE_PATH}leadership/events`).onmessage = refresh;
}

/** A JSON reviver that keeps the source text of long numbers, which would otherwise lose precision. */
const preserveLongNumbers = (_key: string, value: unknown, context?: {source?: string}) =>
  typeof value === "number" && (context?.source?.length ?? 0) > MAX_SAFE_DIGITS
    ? Reflect.get(JSON, "rawJSON")(context?.source)
    : value;

function classifyFailure(status: number, problemType?: string): Failure {
  if (problemType?.endsWith("/ledger-unavailable")) return "database";
  if (status === 401) return "unauthenticated";
  // A 404 without a problem document comes from a reverse proxy.
  return problemType && status === 404 ? "not_found" : "other";
}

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
  }).catch(() => Promise.reject(new Error(`This instance is not responding.${caution}`, {cause: "no_response"})));
  const json = await response
    .text()
    .then(text => JSON.parse(text, path.startsWith("signals/") ? preserveLongNumbers : undefined))
    .catch(() => undefined);
  if (!response.ok || !json)
    throw new Error(
      json?.detail ??
        `Unexpected response (HTTP ${response.status}). It did not come from an Incumbent instance.${caution}`,
      {cause: classifyFailure(response.status, json?.type)},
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
  failure?: Failure;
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
          value => ({value, requestedAt, error: undefined, failure: undefined}),
          ({cause, message}) => ({error: OUTAGES.includes(cause) ? UNAVAILABLE : message, failure: cause}),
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
