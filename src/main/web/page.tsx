import {render} from "preact";
import {useEffect, useState} from "preact/hooks";
import {
  type Access,
  type GroupStatus,
  getToken,
  type Leadership,
  type Queue,
  refresh,
  request,
  type Snapshot,
  saveToken,
  usePolled,
} from "./api";
import {type Action, ActionButton, ConfirmDialog} from "./controls";
import {Failures} from "./failures";
import {Instances} from "./instances";
import {Runs} from "./runs";
import {Signals} from "./signals";
import {NOT_RESPONDING, StatusPanel, statusUnavailable} from "./status";
import {displayName} from "./text";
import {Timeline} from "./timeline";

const TICK_MILLIS = 500;
/** After this many ticks, the page is shown even if some responses are still missing. */
const MAX_LOADING_TICKS = 6;
const INVALID_TOKEN_CHARACTER = /[^!-~]/;

const signIn: Action = {
  title: "Sign in",
  description: "Your token is verified now and kept until you close this tab. Leave the field empty to sign out.",
  field: {label: "Token", type: "password"},
  run: async token => {
    if (
      token &&
      (INVALID_TOKEN_CHARACTER.test(token) || (await request<Access>("access", undefined, token)).role === "none")
    ) {
      throw new Error("Invalid token. Check it and try again.");
    }
    saveToken(token);
  },
};

function signInLabel(access?: Access) {
  if (!getToken()) return "Sign in";
  return access?.role === "none" ? "Token rejected" : `Signed in: ${access?.role ?? "…"}`;
}

function Page() {
  const [ticks, setTicks] = useState(0);
  useEffect(() => void setInterval(() => setTicks(previous => previous + 1), TICK_MILLIS), []);
  const access = usePolled<Access>("access", 30_000).value;
  const leadership = usePolled<Leadership>("leadership", 1_000);
  const polledStatus = usePolled<GroupStatus>(!!access?.maySee && "status", 1_000);
  const snapshot = usePolled<Snapshot>("coordinator/metrics", 5_000).value;
  // The leader's snapshot includes the queue counts even for users who are not allowed to read the queue.
  const queue = usePolled<Queue>(!!access?.mayRead && "queue", 5_000).fresh ?? snapshot?.queue;
  const lastKnown = leadership.value;
  // GET /status is slow while PostgreSQL times out, so GET /leadership shows whether the instance is responding.
  const status = leadership.fresh && !polledStatus.error ? polledStatus.value : undefined;
  // Update the sections that poll less often as soon as the status changes.
  useEffect(() => void (status && refresh()), [status?.state, status?.outage?.description, status?.outage?.to]);

  const loaded = lastKnown && access && (polledStatus.value || !access.maySee);
  if (ticks < MAX_LOADING_TICKS && !loaded) {
    return (
      <main>
        <p role="status">Loading…</p>
      </main>
    );
  }

  // Use the server's time, because the browser's clock may be wrong.
  const now = Date.now() + (lastKnown ? Date.parse(lastKnown.asOf) - leadership.requestedAt : 0);
  const signInRequired = access && !access.maySee;
  const statusError = signInRequired
    ? "Sign in to view the status of the group."
    : `Status: ${polledStatus.error ?? "Loading…"}`;
  const summary = status ?? (leadership.fresh ? statusUnavailable(leadership.fresh, statusError) : NOT_RESPONDING);
  // All actions write to PostgreSQL, and the status lists the instances only if PostgreSQL responded.
  const databaseAvailable = !!status?.instances;
  const canManage = databaseAvailable && !!access?.maySteer;
  document.title = `${summary.title} | Incumbent`;

  return (
    <>
      <header class="row spread">
        <p>
          <strong>{lastKnown?.group}</strong>{" "}
          <span class="dim">
            <span class="wide">Incumbent </span>
            {lastKnown && `on ${displayName(lastKnown.instance)}`}
          </span>
        </p>
        <ActionButton action={signIn}>{signInLabel(access)}</ActionButton>
      </header>
      <main>
        <StatusPanel
          summary={summary}
          status={status}
          leadership={leadership.fresh}
          queue={queue ?? undefined}
          canManage={canManage}
          now={now}
        />
        <Failures failures={status?.work?.failures} />
        <Runs runs={status?.runs} />
        <Timeline now={now} latestOutage={status?.outage} />
        <Instances
          members={status?.instances}
          error={signInRequired ? "Sign in to view instances." : undefined}
          canManage={canManage}
        />
        {access?.mayRead ? (
          <Signals
            queue={queue ?? undefined}
            pauses={status?.deliveries?.pauses ?? []}
            now={now}
            mayRetry={access.mayRetry && databaseAvailable}
            canManage={canManage}
          />
        ) : (
          <section>
            <h2>Webhooks</h2>
            <p class="dim">Sign in to view webhooks.</p>
          </section>
        )}
      </main>
    </>
  );
}

render(
  <>
    <Page />
    <ConfirmDialog />
  </>,
  document.body,
);
