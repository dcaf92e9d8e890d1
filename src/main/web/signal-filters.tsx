import {useLayoutEffect, useState} from "preact/hooks";
import {request, type SignalPage} from "./api";
import {FILTER_LABELS, LIST_FIELDS, type SignalFilter, TIME_FIELDS, toQuery} from "./signal-selection";
import {MAX_TIME} from "./text";

const UUID_PATTERN = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const PLACEHOLDERS = {header: "X-GitHub-Event=push", where: "/customer/id=cus_007"};

function toLocalTime(timestamp = "") {
  const time = new Date(timestamp);
  return new Date(time.getTime() - time.getTimezoneOffset() * 60_000).toJSON()?.slice(0, 19) ?? "";
}

/** Returns the values of the form fields. The key field also takes an ID, and times are in the browser's time zone. */
function toDraft({id, ...filter}: SignalFilter): SignalFilter {
  const draft = {...filter, key: id ?? filter.key};
  for (const field of TIME_FIELDS) draft[field] = toLocalTime(filter[field]);
  return draft;
}

async function toFilter(draft: SignalFilter, current: SignalFilter): Promise<SignalFilter> {
  const key = draft.key?.trim() ?? "";
  // A key can also be a UUID.
  const isId = UUID_PATTERN.test(key) && (await request<SignalPage>(`signals?id=${key}`)).signals.length > 0;
  const filter: SignalFilter = {[isId ? "id" : "key"]: key, source: draft.source?.trim(), error: draft.error?.trim()};
  for (const field of LIST_FIELDS) filter[field] = draft[field]?.map(value => value.trim());
  for (const field of TIME_FIELDS) {
    const time = draft[field];
    // Keep an unedited time, because its field omits milliseconds and is ambiguous when daylight saving time ends.
    filter[field] = time && (time === toLocalTime(current[field]) ? current[field] : new Date(time).toISOString());
  }
  return filter;
}

interface SignalFiltersProps {
  filter: SignalFilter;
  sources: string[];
  onSearch: (filter: SignalFilter) => void;
}

export function SignalFilters({filter, sources, onSearch}: SignalFiltersProps) {
  const [draft, setDraft] = useState<SignalFilter>({});
  const [error, setError] = useState("");
  useLayoutEffect(() => setDraft(toDraft(filter)), [toQuery({...filter, status: ""})]);

  const bind = (field: "key" | "source" | "error" | (typeof TIME_FIELDS)[number]) => ({
    value: draft[field] ?? "",
    onInput: (event: {currentTarget: {value: string}}) => setDraft({...draft, [field]: event.currentTarget.value}),
  });

  function submit(event: Event) {
    event.preventDefault();
    setError("");
    toFilter(draft, filter).then(
      next => {
        // The selected tab must not hide a signal that the user looks up by its key or ID.
        const lookup = next.id || next.key;
        onSearch({...next, status: lookup && lookup !== (filter.id ?? filter.key) ? "" : filter.status});
      },
      failure => setError(failure.message),
    );
  }

  function clear() {
    setDraft({});
    onSearch({status: filter.status});
  }

  return (
    <form aria-label="Signal filters" onSubmit={submit}>
      <div class="filters">
        <label>
          Key or ID
          <input type="search" {...bind("key")} />
        </label>
        <label>
          {FILTER_LABELS.source}
          <input list="sources" {...bind("source")} />
        </label>
        <label>
          {FILTER_LABELS.error}
          <input type="search" {...bind("error")} />
        </label>
        <span class="row">
          <button type="submit" class="primary">
            Search
          </button>
          <button type="button" onClick={clear}>
            Clear filters
          </button>
        </span>
      </div>
      <datalist id="sources">
        {sources.map(source => (
          <option value={source} />
        ))}
      </datalist>
      <details open={[...LIST_FIELDS, ...TIME_FIELDS].some(field => filter[field])}>
        <summary>Filter by header, body, or time</summary>
        <div class="filters">
          {LIST_FIELDS.map(field => {
            const values = draft[field] ?? [];
            // An empty field at the end takes another condition.
            return (values.at(-1) === "" ? values : [...values, ""]).map((value, index, all) => (
              <label>
                {FILTER_LABELS[field]}
                <input
                  placeholder={PLACEHOLDERS[field]}
                  value={value}
                  onInput={event => setDraft({...draft, [field]: all.with(index, event.currentTarget.value)})}
                />
              </label>
            ));
          })}
        </div>
        <div class="filters">
          {TIME_FIELDS.map(field => (
            <label>
              {FILTER_LABELS[field]}
              <input type="datetime-local" step={1} max={MAX_TIME} {...bind(field)} />
            </label>
          ))}
        </div>
      </details>
      {error && (
        <p role="alert" class="bad">
          {error}
        </p>
      )}
    </form>
  );
}
