// The HTTP API client.
import {useEffect, useState} from "preact/hooks";

export type * from "./responses";

const BASE_PATH = location.pathname.replace(/\/?$/, "/");
const TOKEN_KEY = "incumbent-token";
export const GET_TIMEOUT_MILLIS = 6_000;
const LONG_TIMEOUT_MILLIS = 35_000;
const STALE_GRACE_MILLIS = 2_500;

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

function classifyFailure(status: number, problemType?: string): Failure {
  if (problemType?.endsWith("/ledger-unavailable")) return "database";
  if (status === 401) return "unauthenticated";
  // A 404 without a problem document comes from a reverse proxy.
  return problemType && status === 404 ? "not_found" : "other";
}

const authorization = (token: string) => token && {Authorization: `Bearer ${token}`};

const noResponse = (caution = "") => new Error(`This instance is not responding.${caution}`, {cause: "no_response"});

const unexpectedResponse = (status: number, problem?: {type?: string; detail?: string}, caution = "") =>
  new Error(
    problem?.detail ?? `Unexpected response (HTTP ${status}). It did not come from an Incumbent instance.${caution}`,
    {cause: classifyFailure(status, problem?.type)},
  );

/** Sends a GET request, or a POST request if there is a body. Errors have a message that can be shown to the user. */
export async function request<T>(path: string, body?: object, token = getToken()): Promise<T> {
  const caution = body && !("dryRun" in body) ? " The request may still have taken effect." : "";
  const response = await fetch(BASE_PATH + path, {
    headers: {Accept: "application/json", "Content-Type": "application/json", ...authorization(token)},
    signal: AbortSignal.timeout(body ? LONG_TIMEOUT_MILLIS : GET_TIMEOUT_MILLIS),
    ...(body && {method: "POST", body: JSON.stringify(body)}),
  }).catch(() => Promise.reject(noResponse(caution)));
  const json = await response.json().catch(() => undefined);
  if (!response.ok || !json) throw unexpectedResponse(response.status, json, caution);
  return json;
}

/** Like `request`, but returns the response body without decoding it. */
export async function requestBytes(path: string): Promise<ArrayBuffer> {
  const fail = () => Promise.reject(noResponse());
  const response = await fetch(BASE_PATH + path, {
    headers: {...authorization(getToken())},
    signal: AbortSignal.timeout(LONG_TIMEOUT_MILLIS),
  }).catch(fail);
  if (!response.ok) throw unexpectedResponse(response.status, await response.json().catch(() => undefined));
  return response.arrayBuffer().catch(fail);
}

/** Returns the message of a failed request, for a section that loads its own data. */
export const describeFailure = ({cause, message}: Error) =>
  OUTAGES.includes(cause as Failure) ? UNAVAILABLE : message;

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
          error => ({error: describeFailure(error), failure: error.cause}),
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
