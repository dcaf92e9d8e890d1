// The runs of jobs and schedules, for one group or for all.
import {useEffect, useRef, useState} from "preact/hooks";
import {groupPath, type Run, type RunPage, usePolled} from "./api";
import {PAGE_SIZE, Pager} from "./pager";
import {describeDuration, Result} from "./results";
import {groupUrl} from "./route";
import {NO_FILTER, type RunFilter, RunFilters, toParameters} from "./run-filters";
import {OutputDialog} from "./run-output";
import {formatTime} from "./text";

/** The name of a job, as a button that shows its runs. */
export const JobLink = ({name}: {name: string}) => (
  <button
    type="button"
    class="link"
    title="Show the runs of this job"
    onClick={() => dispatchEvent(new CustomEvent("show-runs", {detail: name}))}
  >
    {name}
  </button>
);

const Row = ({run, showGroup, onOpen}: {run: Run; showGroup: boolean; onOpen: () => void}) => (
  <tr>
    <th scope="row" title={run.startedAt ? `Started: ${formatTime(run.startedAt)}` : undefined}>
      {formatTime(run.dueAt)} {run.manual && <span class="dim">(manual)</span>}
    </th>
    {showGroup && (
      <td data-label="Group">
        <a href={groupUrl(run.group)}>{run.group}</a>
      </td>
    )}
    <td data-label="Job">
      <JobLink name={run.job} />
    </td>
    <td data-label="Host" title={run.term === null ? undefined : `Term ${run.term}`}>
      {run.hostname}
    </td>
    <td data-label="Duration">{describeDuration(run)}</td>
    <td class="result">
      <Result run={run} />
    </td>
    <td class="actions">
      {run.hasOutput && (
        <button type="button" aria-haspopup="dialog" onClick={onOpen}>
          Output
        </button>
      )}
    </td>
  </tr>
);

interface RunsProps {
  path: string;
  /** Whether the status reports a job. Otherwise, the section appears only if there are runs, such as a schedule's. */
  expected: boolean;
  allGroups?: boolean;
}

export function Runs({path, expected, allGroups = false}: RunsProps) {
  // The cursors lead from the newest page to the current one.
  const [{filter, cursors}, setQuery] = useState({filter: NO_FILTER, cursors: [] as string[]});
  const [opened, setOpened] = useState<Run>();
  const section = useRef<HTMLElement>(null);
  const setFilter = (filter: RunFilter) => setQuery({filter, cursors: []});
  useEffect(() => {
    const showJob = (event: Event) => {
      setFilter({...NO_FILTER, job: (event as CustomEvent).detail});
      section.current?.focus();
    };
    addEventListener("show-runs", showJob);
    return () => removeEventListener("show-runs", showJob);
  }, []);

  const filters = toParameters(filter);
  const cursor = cursors.slice(-1).map(value => ["cursor", value]);
  const query = new URLSearchParams([...filters, ...cursor, ["limit", String(PAGE_SIZE)]]);
  const {value, error} = usePolled<RunPage>(`${path}?${query}`, 5_000);
  // The previous rows stay while others load, so that the page does not jump.
  const latest = useRef<RunPage | undefined>(undefined);
  if (value || error) latest.current = value;
  const runs = latest.current?.runs ?? [];
  // Once the section has appeared, neither a filter without matches nor an outage hides it.
  const visible = useRef(false);
  visible.current ||= expected || runs.length > 0;
  if (!visible.current) return null;

  const emptyMessage = filters.length > 0 ? "No run matches these filters." : "No runs to show.";
  const next = value?.next;
  return (
    <section ref={section} tabIndex={-1} aria-label="Runs" class={error ? "listing runs stale" : "listing runs"}>
      <h2>Runs</h2>
      <RunFilters filter={filter} onChange={setFilter} />
      <p class="dim" role="status">
        {error ?? (runs.length === 0 && (value ? emptyMessage : "Loading…"))}
      </p>
      {runs.length > 0 && (
        <table aria-busy={!value}>
          <thead>
            <tr>
              <th class="time">Due</th>
              {allGroups && <th>Group</th>}
              <th>Job</th>
              <th>Host</th>
              <th class="duration">Duration</th>
              <th class="result">Result</th>
              <th class="actions">Output</th>
            </tr>
          </thead>
          <tbody>
            {runs.map(run => (
              <Row
                key={run.id ?? `${run.group} ${run.term}`}
                run={run}
                showGroup={allGroups}
                onOpen={() => setOpened(run)}
              />
            ))}
          </tbody>
        </table>
      )}
      {(latest.current?.next || cursors.length > 0) && (
        <Pager
          label={`Page ${cursors.length + 1}`}
          steps={[
            ["Newer", cursors.length > 0 && (() => setQuery({filter, cursors: cursors.slice(0, -1)}))],
            ["Older", !!next && (() => setQuery({filter, cursors: [...cursors, next]}))],
          ]}
        />
      )}
      {opened && (
        <OutputDialog
          run={opened}
          path={`${allGroups ? `${groupPath(opened.group)}/runs` : path}/${opened.id}/output`}
          onClose={() => setOpened(undefined)}
        />
      )}
    </section>
  );
}
