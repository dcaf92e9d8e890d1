// The status panel. The server computes the status (GET /status), so that the web UI and the CLI always agree.
import type {ComponentChildren} from "preact";
import {type GroupStatus, type Job, type Leadership, type Queue, runbookUrl, type StoreStatus} from "./api";
import {ActionButton, handoverCommand, operatorCommand} from "./controls";
import {hasRecentRejections} from "./rejections";
import {describeJobs, describeState, UNKNOWN_STYLE} from "./states";
import {displayName, formatDuration, formatElapsed, formatSeconds, formatTime} from "./text";

export type Summary = Pick<GroupStatus, "state" | "title" | "reason"> &
  Partial<Pick<GroupStatus, "action" | "runbook" | "problems">>;

const WORK_STYLES: Record<string, {label: string; tone: string}> = {
  starting: {label: "Starting", tone: "warn"},
  running: {label: "Running", tone: "good"},
  failed: {label: "Unhealthy", tone: "bad"},
  stopping: {label: "Stopping", tone: "warn"},
  overdue: {label: "Stopping (overdue)", tone: "warn"},
  stopped: {label: "Not running", tone: "bad"},
};
const QUEUE_DELAY_WARNING_SECONDS = 60;

export const NOT_RESPONDING: Summary = {
  state: "unknown",
  title: "Leader unknown",
  reason: "This instance is not responding. The information below may be out of date.",
  action: "Open the web UI on another instance, or run 'incumbent status' there.",
};

/** Returns what to show if the status cannot be loaded, for example because it requires a token. */
export const statusUnavailable = ({leader}: Leadership, reason: string): Summary => ({
  state: "unknown",
  title: leader ? `Leader: ${displayName(leader.instance)}` : "Leader unknown",
  reason,
});

export const Pills = ({labels}: {labels: string[]}) =>
  labels.map(label => (
    <>
      <span class="pill">{label}</span>{" "}
    </>
  ));

const RunbookLink = ({name}: {name: string}) => (
  <span>
    <a href={runbookUrl(name)} target="_blank" rel="noreferrer">
      Runbook: {name}
    </a>
  </span>
);

function LeadershipActions({status: {leader, pause, instances}}: {status: GroupStatus}) {
  return (
    <p class="row">
      {pause && (
        <ActionButton
          primary
          action={operatorCommand(
            "Resume failover",
            "This ends maintenance mode. If there is no leader, a standby takes over immediately.",
            "leadership/resume",
          )}
        >
          Resume failover
        </ActionButton>
      )}
      {leader && instances?.some(instance => instance.actions.includes("transfer")) && (
        <ActionButton
          action={handoverCommand(
            `Make ${leader.name} step down`,
            "The leader finishes its work in progress, and a standby then takes over immediately.",
            "leadership/step-down",
            {term: leader.term},
          )}
        >
          Step down
        </ActionButton>
      )}
      {leader && !pause && (
        <ActionButton
          action={operatorCommand(
            "Pause failover",
            "This starts maintenance mode. The current leader remains the leader. " +
              "If it crashes, there is no leader until you resume failover.",
            "leadership/pause",
          )}
        >
          Pause failover
        </ActionButton>
      )}
    </p>
  );
}

const Field = ({name, tone, children}: {name: string; tone?: string; children: ComponentChildren}) => (
  <>
    <dt>{name}</dt>
    <dd class={tone && `dot ${tone}`}>{children}</dd>
  </>
);

interface StoreHealthProps {
  name: string;
  store: StoreStatus | null;
  queryFailed?: boolean;
  now: number;
}

function StoreHealth({name, store, queryFailed, now}: StoreHealthProps) {
  if (!store) return <Field name={name}>{queryFailed ? "Not ready" : "Not checked yet"}</Field>;
  if (!store.reachable) {
    return (
      <Field name={name} tone="bad">
        Failing for {formatElapsed(store.since, now)} (<code>{store.code}</code>)
      </Field>
    );
  }
  return (
    <Field name={name} tone={queryFailed ? "bad" : "good"}>
      {queryFailed ? "Not responding" : "Reachable"}
    </Field>
  );
}

function WorkState({state, failing}: {state: string; failing: boolean}) {
  const {label, tone} =
    failing && state === "running"
      ? {label: "Running, not yet stable", tone: "warn"}
      : (WORK_STYLES[state] ?? UNKNOWN_STYLE);
  return (
    <Field name="Work" tone={tone}>
      {label}
    </Field>
  );
}

function RideThroughField({available, reason, warning}: NonNullable<GroupStatus["rideThrough"]>) {
  if (!available) return <Field name="Ride-through">Unavailable. {reason}</Field>;
  return (
    <Field name="Ride-through" tone={warning ? "bad" : "good"}>
      {warning ? "Available, but unsafe" : "Available"}
    </Field>
  );
}

function JobFields({job, now}: {job: Job; now: number}) {
  const {lastSuccessAt, expectEveryMillis, expectCron, overdue, overdueAt} = job;
  return (
    <>
      <Field name="Last success">
        {lastSuccessAt ? (
          <span title={formatTime(lastSuccessAt)}>{formatElapsed(lastSuccessAt, now)} ago</span>
        ) : (
          "None recorded"
        )}
      </Field>
      {expectCron ? (
        <Field name="Schedule">{expectCron}</Field>
      ) : (
        <Field name="Expected every">{expectEveryMillis ? formatSeconds(expectEveryMillis) : "Not set"}</Field>
      )}
      {overdue && overdueAt && (
        <Field name="Overdue for" tone="bad">
          {formatElapsed(overdueAt, now)}
        </Field>
      )}
    </>
  );
}

function describeQueue(queue: Queue, hasRejections: boolean): [tone: string, text: string] {
  if (queue.dead > 0) return ["bad", `${queue.dead} dead-lettered`];
  if (queue.oldestDueSeconds > QUEUE_DELAY_WARNING_SECONDS)
    return ["warn", `Delayed by ${formatSeconds(queue.oldestDueSeconds * 1000)}`];
  if (queue.failed) return ["warn", `${queue.failed} awaiting retry`];
  return hasRejections ? ["warn", "Some rejected in the last hour"] : ["good", "No failures"];
}

interface DetailsProps {
  status?: GroupStatus;
  /** The view of the instance that serves the page. The observer has none. */
  leadership?: Leadership;
  queue?: Queue;
  now: number;
}

function Details({status, leadership, queue, now}: DetailsProps) {
  const {leader, outage, work, job, jobs, rideThrough} = status ?? {};
  const crontab = jobs && describeJobs(jobs);
  const [queueTone, queueText] = queue ? describeQueue(queue, hasRecentRejections(status?.deliveries, now)) : [];
  return (
    <dl>
      {leader && (
        <Field name="Term">
          {leader.term}, held for {formatElapsed(leader.since, now)}
        </Field>
      )}
      {leader && leader.hostname !== leader.name && <Field name="Host">{leader.hostname}</Field>}
      {work?.state && <WorkState state={work.state} failing={work.failing} />}
      {job && <JobFields job={job} now={now} />}
      {crontab && (
        <Field name="Crontab" tone={crontab.tone}>
          {crontab.text}
        </Field>
      )}
      {leadership?.role === "leader" && (
        <Field name="Leadership valid for">
          <progress
            aria-label="Remaining leadership validity"
            max={leadership.worstCaseFailoverMillis}
            value={leadership.trustedForMillis}
          />{" "}
          {formatSeconds(leadership.trustedForMillis)}
        </Field>
      )}
      {rideThrough && <RideThroughField {...rideThrough} />}
      {outage?.ongoing && (
        <Field name="No leader for" tone="bad">
          {formatElapsed(outage.from, now)}
        </Field>
      )}
      {leadership && (
        <StoreHealth
          name="PostgreSQL"
          store={leadership.stores.postgresql}
          queryFailed={status?.instances === null}
          now={now}
        />
      )}
      {leadership?.stores.redis && <StoreHealth name="Redis" store={leadership.stores.redis} now={now} />}
      {queue && status?.instances !== null && (
        <Field name="Webhooks" tone={queueTone}>
          {queueText}
        </Field>
      )}
      {outage && !outage.ongoing && (
        <Field name={outage.planned ? "Last handover" : "Last outage"}>
          {formatDuration(outage.millis)} without a leader
        </Field>
      )}
    </dl>
  );
}

interface StatusPanelProps extends DetailsProps {
  summary: Summary;
  canManage: boolean;
}

export function StatusPanel({summary, status, leadership, queue, canManage, now}: StatusPanelProps) {
  const {labels, tone} = describeState(summary);
  return (
    <section class={`status ${tone}`} aria-label="Status" data-state={summary.state}>
      <div>
        <div aria-live="polite" aria-atomic="true">
          <Pills labels={labels} />
          <h1>{summary.title}</h1>
        </div>
        <p class="dim">{summary.reason}</p>
        {summary.action && (
          <p class="note">
            <strong>{summary.action}</strong> {summary.runbook && <RunbookLink name={summary.runbook} />}
          </p>
        )}
        {canManage && status && <LeadershipActions status={status} />}
      </div>
      {(leadership || status) && <Details status={status} leadership={leadership} queue={queue} now={now} />}
    </section>
  );
}
