// biome-ignore-all lint/a11y/noNoninteractiveTabindex: Keyboard users must be able to focus a scrollable <pre>.
import {useEffect, useRef, useState} from "preact/hooks";
import {type DeliveryPause, type Queue, request, type Signal, type SignalDetails, usePolled} from "./api";
import {type Action, ActionButton, Tabs} from "./controls";
import {deleteAll, deleteSignal, isPaused, Pauses, pauseDelivery, sameCause} from "./queue-actions";
import {formatDeliveryResult, formatSeconds, formatTime, pluralize} from "./text";
import {Traffic} from "./traffic";

const TAB_FILTERS = {
  Failures: "",
  Queued: "&status=QUEUED",
  "In progress": "&status=PROCESSING",
  Completed: "&status=COMPLETED",
  All: "",
};
const NO_TAB = -1;
const FAILURES_TAB = 0;
const ALL_TAB = 4;

const STATUS_LABELS: Record<string, string> = {
  QUEUED: "Queued",
  PROCESSING: "In progress",
  COMPLETED: "Completed",
  FAILED: "Failed",
  DEAD: "Dead-lettered",
  DELETED: "Deleted",
};
const STATUS_TONES: Record<string, string> = {COMPLETED: "good", FAILED: "warn", DEAD: "bad"};
const RETRYABLE_STATUSES = ["COMPLETED", "FAILED", "DEAD"];
const DELETABLE_STATUSES = [...RETRYABLE_STATUSES, "QUEUED"];
const OUTCOME_LABELS: Record<string, string> = {
  processing: "In progress",
  completed: "Completed",
  failed: "Failed",
  lost: "Claim expired",
  dead: "Dead-lettered",
};
const RETRY_DESCRIPTION =
  "will be retried immediately. The idempotency key stays the same, so a target that checks it can ignore duplicates.";
const SIGNAL_ID_PATTERN = /^[0-9a-f]{8}-[0-9a-f]{4}-7[-0-9a-f]{21}$/;

const PAGE_SIZE = 20;
const MAX_FAILURES = 500;
const ROWS_PER_CAUSE = 3;
/** The server stops counting at this number. */
const MAX_QUEUE_COUNT = 10_000;

const StatusPill = ({signal: {status}}: {signal: Signal}) => (
  <span class={`pill ${STATUS_TONES[status] ?? ""}`}>{STATUS_LABELS[status] ?? status}</span>
);

const decodeBase64 = (base64: string) =>
  new TextDecoder().decode(Uint8Array.from(atob(base64), character => character.charCodeAt(0)));

const useSignals = (limit: number, filter: string, enabled = true) =>
  usePolled<{signals: Signal[]}>(enabled && `signals?limit=${limit}${filter}`, 5_000);

/** Describes all signals with the same status, source and error as the given one. */
function describeSimilar({status, source, detail}: Signal) {
  const errorClause = detail ? ` with the error “${detail}”` : " without error details";
  return `All ${STATUS_LABELS[status]?.toLowerCase()} signals from ${source}${errorClause}`;
}

function retryAll(signal: Signal, now: number): Action {
  return {
    title: "Retry all",
    description: `${describeSimilar(signal)} ${RETRY_DESCRIPTION}`,
    run: async () => {
      const selection = {...sameCause(signal), attemptedBefore: new Date(now).toISOString()};
      let more: boolean;
      do {
        more = (await request<{more: boolean}>("signals/retry", selection)).more;
      } while (more);
    },
  };
}

interface SignalsProps {
  queue?: Queue;
  pauses: DeliveryPause[];
  now: number;
  mayRetry: boolean;
  canManage: boolean;
}

interface SignalPanelProps extends SignalsProps {
  id: string;
  onClose: () => void;
}

function SignalPanel({id, pauses, now, mayRetry, canManage, onClose}: SignalPanelProps) {
  const {value: signal, error} = usePolled<SignalDetails>(`signals/${id}`, 15_000);
  const panel = useRef<HTMLElement>(null);
  useEffect(() => panel.current?.focus(), [id]);
  const headers = Object.entries({
    ...(signal?.contentType && {"Content-Type": signal.contentType}),
    ...signal?.headers,
  });
  return (
    <article ref={panel} tabIndex={-1} aria-label="Signal details">
      <p class="row spread">
        {signal ? <StatusPill signal={signal} /> : (error ?? "Loading…")}
        <span class="row">
          {mayRetry && signal && RETRYABLE_STATUSES.includes(signal.status) && (
            <ActionButton
              action={{
                title: "Retry signal",
                description: `This signal ${RETRY_DESCRIPTION}`,
                run: () => request(`signals/${id}/retry`, {}),
              }}
            >
              Retry
            </ActionButton>
          )}
          {canManage && signal && DELETABLE_STATUSES.includes(signal.status) && (
            <ActionButton action={deleteSignal(id)}>Delete</ActionButton>
          )}
          {canManage && signal && !isPaused(pauses, signal.source) && (
            <ActionButton action={pauseDelivery(signal.source)}>Pause source</ActionButton>
          )}
          <button type="button" onClick={onClose}>
            Close
          </button>
        </span>
      </p>
      {signal && (
        <>
          <h3>{signal.key}</h3>
          <p class="dim">
            Received from {signal.source} at {formatTime(signal.receivedAt)}
            {signal.status === "FAILED" && `, next attempt in ${formatSeconds(Date.parse(signal.dueAt ?? "") - now)}`}
            <br />
            <code>{id}</code>
          </p>
          <h4>Body</h4>
          <pre tabIndex={0}>
            {signal.bodyBase64 == null ? JSON.stringify(signal.body, null, 2) : decodeBase64(signal.bodyBase64)}
          </pre>
          {headers.length > 0 && (
            <>
              <h4>Headers</h4>
              <pre tabIndex={0}>{headers.map(header => header.join(": ")).join("\n")}</pre>
            </>
          )}
          <h4>{pluralize(signal.attempt, "attempt")}</h4>
          {signal.attempts.toReversed().map(attempt => (
            <p>
              <span class="dim">{formatTime(attempt.from)}</span> {OUTCOME_LABELS[attempt.outcome] ?? attempt.outcome}
              {attempt.detail && `: ${formatDeliveryResult(attempt.detail)}`}
            </p>
          ))}
        </>
      )}
    </article>
  );
}

export function Signals(props: SignalsProps) {
  const {queue, pauses, now, mayRetry, canManage} = props;
  const [selectedTab, setSelectedTab] = useState<number>();
  const [searchKey, setSearchKey] = useState("");
  const [openId, setOpenId] = useState("");
  const dead = useSignals(MAX_FAILURES, "&status=DEAD");
  const failed = useSignals(MAX_FAILURES, "&status=FAILED");
  const failures = [...(dead.value?.signals ?? []), ...(failed.value?.signals ?? [])];

  const defaultTab = failures.length > 0 ? FAILURES_TAB : ALL_TAB;
  const tab = searchKey ? NO_TAB : (selectedTab ?? defaultTab);
  const filter = searchKey ? `&key=${encodeURIComponent(searchKey)}` : (Object.values(TAB_FILTERS)[tab] ?? "");
  const list = useSignals(PAGE_SIZE, filter, tab !== FAILURES_TAB);
  const tabCounts = queue ? [queue.dead + queue.failed, queue.queued + queue.held, queue.processing] : [];
  const isEmpty = (tab === FAILURES_TAB ? failures : list.value?.signals)?.length === 0;
  const emptyMessage = searchKey ? "No signal has this key." : "No signals to show.";

  const search = (text: string) => {
    setSearchKey(text);
    if (SIGNAL_ID_PATTERN.test(text)) setOpenId(text);
  };

  const renderRows = (signals: Signal[]) => (
    <ul class="signals">
      {signals.map(signal => (
        <li key={signal.id}>
          <button type="button" aria-pressed={openId === signal.id} onClick={() => setOpenId(signal.id)}>
            <span>
              <StatusPill signal={signal} />
            </span>
            <span class="truncate" title={signal.key}>
              <strong>{signal.key}</strong> <span class="dim">{signal.source}</span>
            </span>
            <span class="dim">{formatTime(signal.receivedAt)}</span>
          </button>
        </li>
      ))}
    </ul>
  );

  const renderFailuresByCause = () =>
    [...Map.groupBy(failures, signal => JSON.stringify(sameCause(signal)))]
      .slice(0, PAGE_SIZE)
      .map(([cause, signals]) => (
        <div key={cause} class="cause">
          <p class="row spread">
            <span>
              <strong>
                {signals.length}
                {failures.length >= MAX_FAILURES && "+"} ×
              </strong>{" "}
              {formatDeliveryResult(signals[0]?.detail ?? "No error details")}
            </span>
            {signals[0] && (
              <span class="row">
                {mayRetry && <ActionButton action={retryAll(signals[0], now)}>Retry all</ActionButton>}
                {canManage && (
                  <ActionButton action={deleteAll(signals[0], describeSimilar(signals[0]))}>Delete all</ActionButton>
                )}
              </span>
            )}
          </p>
          {renderRows(signals.slice(0, ROWS_PER_CAUSE))}
          {signals.length > ROWS_PER_CAUSE && (
            <details>
              <summary>{signals.length - ROWS_PER_CAUSE} more</summary>
              {renderRows(signals.slice(ROWS_PER_CAUSE))}
            </details>
          )}
        </div>
      ));

  return (
    <>
      <Traffic failed={failed.value?.signals ?? []} now={now} />
      <section aria-label="Signals">
        <div class="row spread">
          <h2>Signals (stored webhooks)</h2>
          {canManage && !isPaused(pauses, null) && (
            <ActionButton action={pauseDelivery(null)}>Pause delivery</ActionButton>
          )}
        </div>
        <Pauses pauses={pauses} canManage={canManage} />
        <div class="row spread">
          <Tabs
            label="Filter by status"
            selected={tab}
            onSelect={index => {
              setSelectedTab(index);
              setSearchKey("");
            }}
            tabs={Object.keys(TAB_FILTERS).map((label, index) => (
              <>
                {label}{" "}
                <strong class={index === FAILURES_TAB && tabCounts[index] ? "bad" : ""}>
                  {tabCounts[index]?.toLocaleString("en")}
                  {(tabCounts[index] ?? 0) >= MAX_QUEUE_COUNT && "+"}
                </strong>
              </>
            ))}
          />
          <input
            type="search"
            aria-label="Exact key or ID"
            placeholder="Exact key or ID"
            value={searchKey}
            onInput={event => search(event.currentTarget.value)}
          />
        </div>
        <div class={openId ? "pair" : ""}>
          <div>
            {tab === FAILURES_TAB ? renderFailuresByCause() : renderRows(list.value?.signals ?? [])}
            <p class="dim">{list.error ?? dead.error ?? (isEmpty && emptyMessage)}</p>
          </div>
          {openId && <SignalPanel {...props} id={openId} onClose={() => setOpenId("")} />}
        </div>
      </section>
    </>
  );
}
