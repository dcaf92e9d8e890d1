// The jobs of a group that runs `incumbent cron`.
import {useState} from "preact/hooks";
import {type CronJob, getToken, usePolled} from "./api";
import {ActionButton} from "./controls";
import {resumeJob, runJob, suspendJob} from "./job-actions";
import {PAGE_SIZE, Pager} from "./pager";
import {Result} from "./results";
import {JobLink} from "./runs";
import {SignInHint} from "./sign-in";
import {Pills} from "./status";
import {formatNumber, formatTime} from "./text";

function describeJobState({suspension, failed, overdue, lastSuccessAt, lastRun}: CronJob) {
  if (suspension) {
    const until = suspension.until ? `Until ${formatTime(suspension.until)}` : "Until resumed";
    return {labels: ["Suspended"], tone: "warn", note: suspension.reason ? `${until}: ${suspension.reason}` : until};
  }
  if (failed || overdue) {
    const note = lastSuccessAt ? `Last success: ${formatTime(lastSuccessAt)}` : "No success recorded";
    return {labels: [...(failed ? ["Failed"] : []), ...(overdue ? ["Overdue"] : [])], tone: "problem", note};
  }
  if (lastRun?.result === "running") return {labels: ["Running"], tone: "good"};
  return lastSuccessAt ? {labels: ["Healthy"], tone: "good"} : {labels: ["Scheduled"], tone: ""};
}

const searchText = (job: CronJob) => [job.name, ...describeJobState(job).labels].join(" ").toLowerCase();

function Row({job, path, canManage}: {job: CronJob; path: string; canManage: boolean}) {
  const {name, schedule, nextRunAt, suspension, lastRun} = job;
  const {labels, tone, note} = describeJobState(job);
  return (
    <tr class={tone === "problem" ? "attention" : undefined}>
      <th scope="row">
        <JobLink name={name} />
      </th>
      <td class={tone}>
        <Pills labels={labels} />
        {note && <small>{note}</small>}
      </td>
      <td data-label="Schedule">
        <code>{schedule}</code>
      </td>
      <td data-label="Next run">{nextRunAt && formatTime(nextRunAt)}</td>
      <td data-label="Last run" title={lastRun ? `Due: ${formatTime(lastRun.dueAt)}` : undefined}>
        {lastRun && <Result run={lastRun} />}
      </td>
      {canManage && (
        <td class="actions">
          <ActionButton action={runJob(name, path)}>Run now</ActionButton>{" "}
          <ActionButton action={(suspension ? resumeJob : suspendJob)(name, path)}>
            {suspension ? "Resume" : "Suspend"}
          </ActionButton>
        </td>
      )}
    </tr>
  );
}

interface JobsProps {
  /** False if the group has no jobs, which hides the section. */
  path: string | false;
  canManage: boolean;
}

export function Jobs({path, canManage}: JobsProps) {
  const [filter, setFilter] = useState("");
  const [selectedPage, setPage] = useState(0);
  const {value, error} = usePolled<{jobs: CronJob[]}>(path, 5_000);
  if (!path) return null;

  const matches = value?.jobs.filter(job => searchText(job).includes(filter.trim().toLowerCase())) ?? [];
  const lastPage = Math.max(0, Math.ceil(matches.length / PAGE_SIZE) - 1);
  const page = Math.min(selectedPage, lastPage);
  const first = page * PAGE_SIZE;
  const shown = matches.slice(first, first + PAGE_SIZE);
  const emptyMessage = value?.jobs.length ? "No job matches this filter." : "The crontab has no jobs.";
  return (
    <section aria-label="Jobs" class={error ? "listing jobs stale" : "listing jobs"}>
      <div class="row spread">
        <h2>Jobs</h2>
        <input
          type="search"
          aria-label="Filter by name or state"
          placeholder="Name or state"
          value={filter}
          onInput={event => {
            setFilter(event.currentTarget.value);
            setPage(0);
          }}
        />
      </div>
      <p class="dim" role="status">
        {error ?? (value ? shown.length === 0 && emptyMessage : "Loading…")}
      </p>
      {shown.length > 0 && (
        <table>
          <thead>
            <tr>
              <th>Job</th>
              <th>{error ? "Last known state" : "State"}</th>
              <th>Schedule</th>
              <th class="time">Next run</th>
              <th>Last run</th>
              {canManage && <th class="actions">Actions</th>}
            </tr>
          </thead>
          <tbody>
            {shown.map(job => (
              <Row key={job.name} job={job} path={`${path}/${encodeURIComponent(job.name)}`} canManage={canManage} />
            ))}
          </tbody>
        </table>
      )}
      {lastPage > 0 && (
        <Pager
          label={`${formatNumber(first + 1)}–${formatNumber(first + shown.length)} of ${formatNumber(matches.length)}`}
          steps={[
            ["Previous", page > 0 && (() => setPage(page - 1))],
            ["Next", page < lastPage && (() => setPage(page + 1))],
          ]}
        />
      )}
      {!getToken() && <SignInHint>Running, suspending or resuming a job requires an operator token.</SignInHint>}
    </section>
  );
}
