// The observer's list of all groups, followed by their runs.
import {useLayoutEffect, useMemo} from "preact/hooks";
import type {GroupEntry, GroupList} from "./api";
import {Message, setTitle, Unavailable, useObserved} from "./observed";
import {describeOutcome} from "./results";
import {groupUrl} from "./route";
import {Runs} from "./runs";
import {describeJobs, describeState} from "./states";
import {Pills} from "./status";
import {formatElapsed, formatNumber, formatSeconds, formatTime, pluralize} from "./text";

const needsAttention = (entry: GroupEntry) => entry.problems.length > 0;
const linkId = (group: string) => `link-${group}`;

function Headline({list: {groups, asOf}}: {list: GroupList}) {
  if (groups.length === 0)
    return (
      <Message title="No groups">
        A group appears here when its first instance or job connects to this database.
      </Message>
    );
  const count = groups.filter(needsAttention).length;
  const title = count
    ? `${formatNumber(count)} of ${pluralize(groups.length, "group")} ${count === 1 ? "needs" : "need"} attention`
    : "No group needs attention";
  setTitle(title);
  return (
    <section class={`status ${count ? "problem" : "good"}`} aria-label="Status">
      <div>
        <h1 aria-live="polite">{title}</h1>
        <p class="dim">Updated at {formatTime(asOf)}.</p>
      </div>
    </section>
  );
}

function LastRun({entry: {lastRun, job}, now}: {entry: GroupEntry; now: number}) {
  const [tone, result] = lastRun ? describeOutcome(lastRun) : [];
  const elapsed = lastRun && formatElapsed(lastRun.endedAt ?? lastRun.startedAt, now);
  const lastSuccess = job?.lastSuccessAt
    ? `Last success ${formatElapsed(job.lastSuccessAt, now)} ago`
    : "No success recorded";
  return (
    <>
      {lastRun && (
        <span
          class={`dot ${job?.overdue && tone === "good" ? "" : tone}`}
          title={`Started on ${lastRun.hostname}, ${formatTime(lastRun.startedAt)}`}
        >
          {result} <span class="dim">{lastRun.outcome === "running" ? `for ${elapsed}` : `(${elapsed} ago)`}</span>
        </span>
      )}
      {job && (job.failed || job.overdue || !lastRun) && <small>{lastSuccess}</small>}
      {job?.expectEveryMillis && <small>Expected every {formatSeconds(job.expectEveryMillis)}</small>}
      {job?.expectCron && <small>Schedule: {job.expectCron}</small>}
    </>
  );
}

function Row({entry, now}: {entry: GroupEntry; now: number}) {
  const {group, state, reason, leader, standbys, jobs} = entry;
  const crontab = jobs && describeJobs(jobs);
  const {labels, tone} = describeState(entry);
  return (
    <tr class={needsAttention(entry) ? "attention" : undefined}>
      <th scope="row">
        <a id={linkId(group)} href={groupUrl(group)}>
          {group}
        </a>
      </th>
      <td class={tone}>
        <Pills labels={labels} />
        {needsAttention(entry) && <small>{reason}</small>}
      </td>
      <td data-label="Leader">{leader?.name}</td>
      <td data-label="Standbys">{(state !== "idle" || standbys > 0) && standbys}</td>
      <td data-label={crontab ? "Crontab" : "Last run"}>
        {crontab ? <span class={`dot ${crontab.tone}`}>{crontab.text}</span> : <LastRun entry={entry} now={now} />}
      </td>
    </tr>
  );
}

interface OverviewProps {
  filter: string;
  onFilter: (filter: string) => void;
  focusedGroup?: string;
}

function GroupTable({list, stale, filter, onFilter, focusedGroup}: OverviewProps & {list: GroupList; stale: boolean}) {
  // There can be thousands of rows, so they are rendered once per response, and not for every tick or keystroke.
  const rows = useMemo(
    () => list.groups.map(entry => <Row key={entry.group} entry={entry} now={Date.parse(list.asOf)} />),
    [list],
  );
  const matches = rows.filter(row => row.key.toLowerCase().includes(filter.trim().toLowerCase()));
  useLayoutEffect(() => void (focusedGroup && document.getElementById(linkId(focusedGroup))?.focus()), []);
  return (
    <section aria-label="Groups" class={stale ? "listing groups stale" : "listing groups"}>
      <div class="row spread">
        <h2 aria-live="polite">
          {matches.length < rows.length && `${formatNumber(matches.length)} of `}
          {pluralize(rows.length, "group")}
          {stale && ` as of ${formatTime(list.asOf)} (out of date)`}
        </h2>
        <input
          type="search"
          aria-label="Filter by name"
          placeholder="Filter by name"
          value={filter}
          onInput={event => onFilter(event.currentTarget.value)}
        />
      </div>
      {matches.length === 0 ? (
        <p class="dim">No group matches this filter.</p>
      ) : (
        <table>
          <thead>
            <tr>
              <th>Group</th>
              <th>{stale ? "Last known state" : "State"}</th>
              <th>Leader</th>
              <th>Standbys</th>
              <th>{list.groups.some(entry => entry.jobs) ? "Jobs or last run" : "Last run"}</th>
            </tr>
          </thead>
          <tbody>{matches}</tbody>
        </table>
      )}
    </section>
  );
}

export function GroupOverview(props: OverviewProps) {
  const polled = useObserved<GroupList>("groups", 5_000);
  return (
    <>
      {polled.fresh ? <Headline list={polled.fresh} /> : <Unavailable polled={polled} />}
      {!!polled.value?.groups.length && <GroupTable list={polled.value} stale={!polled.fresh} {...props} />}
      <Runs path="runs" expected={!!polled.value?.groups.some(entry => entry.jobs || entry.lastRun)} allGroups />
    </>
  );
}
