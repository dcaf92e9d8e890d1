import {RESULT_STYLES} from "./results";
import {MAX_TIME} from "./text";

/** The values of the form fields. The times are in the browser's time zone. */
export type RunFilter = Record<"job" | "result" | "from" | "to", string>;

export const NO_FILTER: RunFilter = {job: "", result: "", from: "", to: ""};

/** Returns the query parameters of the filters that are set. */
export const toParameters = ({job, result, from, to}: RunFilter) =>
  Object.entries({
    job: job.trim(),
    result,
    from: from && new Date(from).toISOString(),
    to: to && new Date(to).toISOString(),
  }).filter(([, value]) => value);

export function RunFilters({filter, onChange}: {filter: RunFilter; onChange: (filter: RunFilter) => void}) {
  const bind = (name: keyof RunFilter) => ({
    value: filter[name],
    onInput: (event: {currentTarget: {value: string}}) => onChange({...filter, [name]: event.currentTarget.value}),
  });
  return (
    <div class="filters">
      <label>
        Job
        <input type="search" placeholder="Exact name" {...bind("job")} />
      </label>
      <label>
        Result
        <select {...bind("result")}>
          <option value="">Any</option>
          <option value="unsuccessful">Unsuccessful</option>
          {Object.entries(RESULT_STYLES).map(([result, {label}]) => (
            <option value={result}>{label}</option>
          ))}
        </select>
      </label>
      <label>
        Due from
        <input type="datetime-local" max={MAX_TIME} {...bind("from")} />
      </label>
      <label>
        Due before
        <input type="datetime-local" max={MAX_TIME} {...bind("to")} />
      </label>
      <button type="button" onClick={() => onChange(NO_FILTER)}>
        Clear filters
      </button>
    </div>
  );
}
