import {useEffect, useRef, useState} from "preact/hooks";
import type {DeliveryPause, Queue} from "./api";
import {BulkDialog, type BulkSelection} from "./bulk-dialog";
import {Tabs} from "./controls";
import {PauseButton, Pauses, useLastKnownPauses} from "./pauses";
import {navigate, useFragment} from "./route";
import {ANY_STATUS, bulkChanges, type Permissions} from "./signal-changes";
import {SignalDialog} from "./signal-dialog";
import {SignalFilters} from "./signal-filters";
import {SignalList} from "./signal-list";
import {parseRoute, type SignalFilter, signalsUrl, toQuery} from "./signal-selection";
import {statusLabel} from "./signal-status";
import {formatNumber} from "./text";
import {Traffic} from "./traffic";

const TAB_STATUSES = ["", "DEAD", "FAILED", "QUEUED", "PROCESSING", "COMPLETED"];
/** The server stops counting at this number. */
const MAX_QUEUE_COUNT = 10_000;

function TabLabel({status, queue}: {status: string; queue?: Queue}) {
  const count =
    queue &&
    {DEAD: queue.dead, FAILED: queue.failed, QUEUED: queue.queued + queue.held, PROCESSING: queue.processing}[status];
  return (
    <>
      {statusLabel(status) || "All"}{" "}
      {!!count && (
        <strong class={status === "DEAD" ? "bad" : ""}>
          {formatNumber(count)}
          {count >= MAX_QUEUE_COUNT && "+"}
        </strong>
      )}
    </>
  );
}

interface SignalsProps extends Permissions {
  queue?: Queue;
  /** Undefined while the pauses cannot be read. */
  pauses?: DeliveryPause[];
  now: number;
}

export function Signals({queue, pauses: currentPauses, now, ...permissions}: SignalsProps) {
  const section = useRef<HTMLElement>(null);
  const {filter, cursors, signal} = parseRoute(useFragment());
  const [bulk, setBulk] = useState<BulkSelection>();
  const pauses = useLastKnownPauses(currentPauses);
  useEffect(() => void (location.hash && section.current?.scrollIntoView()), []);

  const sources = queue?.sources ?? [];
  const status = filter.status ?? ANY_STATUS;
  // The queue's counts do not reflect the other filters.
  const tabCounts = toQuery({...filter, status: ""}) ? undefined : queue;
  const search = (next: SignalFilter) => navigate(signalsUrl({filter: next}));

  return (
    <>
      <Traffic now={now} />
      <section ref={section} class="signals" aria-label="Signals">
        <div class="row spread">
          <h2>Signals (stored webhooks)</h2>
          {permissions.canManage && <PauseButton pauses={pauses} sources={sources.concat(filter.source ?? [])} />}
        </div>
        <Pauses pauses={pauses} stale={!currentPauses} canManage={permissions.canManage} />
        <SignalFilters filter={filter} sources={sources} onSearch={search} />
        <div class="row spread">
          <Tabs
            label="Filter by status"
            selected={TAB_STATUSES.indexOf(filter.status ?? "")}
            onSelect={index => search({...filter, status: TAB_STATUSES[index]})}
            tabs={TAB_STATUSES.map(tab => <TabLabel status={tab} queue={tabCounts} />)}
          />
          <span class="row">
            {bulkChanges(status, permissions).map(change => (
              <button
                type="button"
                aria-haspopup="dialog"
                onClick={() => setBulk({change, filter: {...filter, status}})}
              >
                {change.verb} all
              </button>
            ))}
          </span>
        </div>
        <SignalList filter={filter} cursors={cursors} />
      </section>
      {signal && (
        <SignalDialog
          id={signal}
          pauses={pauses}
          permissions={permissions}
          now={now}
          onClose={() => navigate(signalsUrl({filter, cursors}))}
        />
      )}
      {bulk && <BulkDialog {...bulk} pauses={pauses} onClose={() => setBulk(undefined)} />}
    </>
  );
}
