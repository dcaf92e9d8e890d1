// Polls the observer, and explains why there is no current response.
import {GET_TIMEOUT_MILLIS, type Polled, usePolled} from "./api";
import {StatusPanel, type Summary} from "./status";

/** Reading many groups can take seconds, so a response is fresh until the next one times out. */
export function useObserved<T>(path: string, intervalMillis: number): Polled<T> {
  const polled = usePolled<T>(path, intervalMillis);
  const isFresh = !polled.error && Date.now() - polled.requestedAt < intervalMillis + GET_TIMEOUT_MILLIS;
  return {...polled, fresh: isFresh ? polled.value : undefined};
}

export function setTitle(...parts: string[]) {
  document.title = [...parts, "Incumbent"].join(" | ");
}

export function Message({title, children}: {title: string; children: string}) {
  setTitle(title);
  return (
    <section class="status" aria-label="Status">
      <div>
        <h1>{title}</h1>
        <p class="dim">{children}</p>
      </div>
    </section>
  );
}

function explain({
  failure = "no_response",
  error = "",
}: Polled<unknown>): Pick<Summary, "reason" | "action" | "runbook"> {
  switch (failure) {
    case "no_response":
      return {
        reason: "The observer is not responding. Elections and jobs do not depend on it.",
        action: "Check that 'incumbent observe' is running, or run 'incumbent groups'.",
      };
    case "database":
      return {
        reason: "The observer cannot query PostgreSQL. If the instances cannot either, no leader can be elected.",
        action: "Restore access to PostgreSQL. The observer's log shows the error.",
        runbook: "IncumbentObserverDown",
      };
    case "not_found":
    case "unauthenticated":
    case "other":
      return {reason: error, action: "Check the observer and any reverse proxy in front of it."};
  }
}

/** Takes the place of the status while there is no fresh response. */
export function Unavailable({polled}: {polled: Polled<unknown>}) {
  if (!polled.value && !polled.error) return <p role="status">Loading…</p>;
  const summary = {state: "unknown", title: "Status unknown", ...explain(polled)};
  setTitle(summary.title);
  return (
    <div class="warn" role="alert">
      <StatusPanel summary={summary} canManage={false} now={Date.now()} />
    </div>
  );
}
