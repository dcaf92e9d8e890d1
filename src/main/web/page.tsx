import {render} from "preact";
import {useEffect} from "preact/hooks";
import {
  type Access,
  type GroupStatus,
  type Leadership,
  type Polled,
  type PublicLeadership,
  type Queue,
  refresh,
  refreshOnLeadershipEvents,
  type Snapshot,
  usePolled,
} from "./api";
import {serverTime, useTicks} from "./clock";
import {ConfirmDialog} from "./controls";
import {Failures} from "./failures";
import {Instances} from "./instances";
import {Jobs} from "./jobs";
import {Rejections} from "./rejections";
import {Runs} from "./runs";
import {SignInButton, SignInRequired} from "./sign-in";
import {Signals} from "./signals";
import {NOT_RESPONDING, StatusPanel, statusUnavailable} from "./status";
import {displayName} from "./text";
import {Timeline} from "./timeline";

/** After this many ticks, the page is shown even if some responses are still missing. */
const MAX_LOADING_TICKS = 6;

/** An instance omits the details for a remote user without a valid token. */
const hasDetails = (polled: Polled<PublicLeadership>): polled is Polled<Leadership> =>
  !polled.value || "instance" in polled.value;

function Page() {
  const ticks = useTicks();
  const access = usePolled<Access>("access", 30_000).value;
  const leadership = usePolled<PublicLeadership>("leadership", 1_000);
  if (hasDetails(leadership)) return <Dashboard leadership={leadership} access={access} ticks={ticks} />;
  return (
    <>
      <header class="row spread">
        <p>
          <strong>{leadership.value?.group}</strong> <span class="dim wide">Incumbent</span>
        </p>
      </header>
      <main>
        <SignInRequired subject="the status of the group" />
      </main>
    </>
  );
}

function Dashboard({leadership, access, ticks}: {leadership: Polled<Leadership>; access?: Access; ticks: number}) {
  const polledStatus = usePolled<GroupStatus>(!!access?.maySee && "status", 1_000);
  const snapshot = usePolled<Snapshot>(!!leadership.value && "coordinator/metrics", 5_000).value;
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

  const now = serverTime(leadership);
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
        <SignInButton access={access} />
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
        <Rejections deliveries={status?.deliveries} />
        <Jobs path={!!status?.jobs && "jobs"} canManage={canManage} />
        {access?.maySee && <Runs path="runs" expected={!!(status?.jobs || status?.runs?.length)} />}
        <Timeline path="leadership/history" now={now} latestOutage={status?.outage} />
        <Instances
          members={status?.instances}
          error={signInRequired ? "Sign in to view instances." : undefined}
          canManage={canManage}
        />
        {access?.mayRead ? (
          <Signals
            queue={queue ?? undefined}
            pauses={status?.deliveries?.pauses}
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

refreshOnLeadershipEvents();
render(
  <>
    <Page />
    <ConfirmDialog />
  </>,
  document.body,
);
