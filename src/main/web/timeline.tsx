import {timeTicks} from "d3-time";
import {useState} from "preact/hooks";
import {type HistoryEntry, type Outage, usePolled} from "./api";
import {Tabs} from "./controls";
import {displayName, formatDate, formatDuration, formatSeconds, formatTime, pluralize} from "./text";

const RANGE_HOURS = {"1 h": 1, "24 h": 24, "7 d": 168, "30 d": 720};
const HOUR_MILLIS = 3_600_000;
const MAX_LANES = 8;
const LANE_COLORS = 3;
const MAX_LISTED_OUTAGES = 5;
/** A planned handover that takes longer than this counts as an outage. */
const MAX_HANDOVER_MILLIS = 1_000;

/** Returns a scale that maps a time to a percentage of the chart's width. */
export const percentScale = (from: number, to: number) => (time: number | Date) =>
  Math.min(100, Math.max(0, (100 * (Number(time) - from)) / (to - from || 1)));

export function Axis({from, to}: {from: number; to: number}) {
  const x = percentScale(from, to);
  const timeStyle = to - from < 300_000 ? "medium" : "short";
  const label = (tick: Date) =>
    to - from > 48 * HOUR_MILLIS ? formatDate(tick) : tick.toLocaleTimeString("en-GB", {timeStyle});
  // Labels close to either edge would overflow the chart.
  const ticks = timeTicks(new Date(from), new Date(to), 5).filter(tick => x(tick) > 4 && x(tick) < 96);
  return (
    <div class="axis" aria-hidden="true">
      {ticks.map(tick => (
        <span style={{left: `${x(tick)}%`}}>{label(tick)}</span>
      ))}
    </div>
  );
}

/** Returns an outage with numeric times. An ongoing outage extends to `now`. */
function toGap(outage: Outage, now: number) {
  const from = Date.parse(outage.from);
  const to = outage.to ? Date.parse(outage.to) : now;
  return {...outage, from, to, duration: outage.ongoing ? formatSeconds(to - from) : formatDuration(outage.millis)};
}

export function Timeline({path, now, latestOutage}: {path: string; now: number; latestOutage?: Outage | null}) {
  const [range, setRange] = useState(1);
  const {value, fresh, requestedAt, error} = usePolled<{history: HistoryEntry[]; next: string | null}>(
    `${path}?limit=500`,
    5_000,
  );
  const history = value?.history ?? [];
  // If the history is stale, end the chart at the last response so that no bar extends past the available data.
  const to = fresh ? now : now - (Date.now() - requestedAt);
  const from = Math.max(
    to - (Object.values(RANGE_HOURS)[range] ?? 1) * HOUR_MILLIS,
    Date.parse(history.at(-1)?.from ?? ""),
  );

  const recorded = history.flatMap(({outage}) => outage ?? []);
  // The status reports an outage as soon as the leader must have stopped acting, shortly before its term expires.
  const unrecorded = latestOutage?.ongoing && recorded[0]?.from !== latestOutage.from && !recorded[0]?.ongoing;
  const gaps = (unrecorded ? [latestOutage, ...recorded] : recorded)
    .map(outage => toGap(outage, to))
    .filter(gap => gap.to > from);
  const outages = gaps.filter(gap => !gap.planned || gap.to - gap.from > MAX_HANDOVER_MILLIS);
  // The term of a job whose host crashed stays open until the next run, but it ended where the idle gap begins.
  const idleSince = history[0]?.idle ? Date.parse(history[0].from) : to;
  const openTermEnd = gaps[0]?.ongoing ? gaps[0].from : idleSince;
  const endOf = (entry: HistoryEntry) => (entry.to ? Date.parse(entry.to) : openTermEnd);
  const terms = history.filter(entry => entry.kind === "leadership" && endOf(entry) > from);
  const overruns = terms.filter(entry => entry.workOverran);
  const names = [...new Set(terms.map(entry => displayName(entry.instance)))].slice(0, MAX_LANES).sort();
  const lanes = Map.groupBy(terms, entry =>
    names.includes(displayName(entry.instance)) ? displayName(entry.instance) : "Earlier leaders",
  );

  const x = percentScale(from, to);
  const barStyle = (start: number, end: number) => ({
    left: `min(${x(start)}%, 100% - 5px)`,
    width: `${x(end) - x(start)}%`,
  });
  const describeTerm = (entry: HistoryEntry) => {
    const duration = formatSeconds(endOf(entry) - Date.parse(entry.from));
    return `Term ${entry.term}, started ${formatTime(entry.from)}, duration ${duration}`;
  };
  const leaderChanges = pluralize(Math.max(0, terms.length - 1), "leader change");
  const summary =
    history.length > 0
      ? `${leaderChanges} and ${pluralize(outages.length, "outage")} since ${formatTime(from)}.`
      : value && "No leader has been elected yet.";

  return (
    <section aria-label="Leadership history">
      <div class="row spread">
        <h2>Leadership history</h2>
        <Tabs label="Time range" tabs={Object.keys(RANGE_HOURS)} selected={range} onSelect={setRange} />
      </div>
      {history.length > 0 && (
        <div class="lanes" role="img" aria-label={`Leaders since ${formatTime(from)}: ${names.join(", ")}`}>
          {[...lanes.keys()].sort().map((lane, index) => (
            <>
              <span class="truncate" title={lane}>
                {lane}
              </span>
              <div class={`lane c${index % LANE_COLORS}`}>
                {lanes.get(lane)?.map(entry => (
                  <i style={barStyle(Date.parse(entry.from), endOf(entry))} title={describeTerm(entry)} />
                ))}
                {outages.map(outage => (
                  <i class="shade" style={barStyle(outage.from, outage.to)} />
                ))}
              </div>
            </>
          ))}
          <span class="dim">No leader</span>
          <div class="lane">
            {gaps.map(gap => (
              <i
                class={outages.includes(gap) ? "bad" : "dim"}
                style={barStyle(gap.from, gap.to)}
                title={`No leader for ${gap.duration}: ${gap.description}`}
              />
            ))}
          </div>
          <span />
          <Axis from={from} to={to} />
        </div>
      )}
      {outages.slice(0, MAX_LISTED_OUTAGES).map(outage => (
        <p>
          <strong class="bad">{outage.duration}</strong> without a leader from {formatTime(outage.from)}
          {outage.ongoing && " (ongoing)"}: {outage.description}.
        </p>
      ))}
      {overruns.slice(0, MAX_LISTED_OUTAGES).map(entry => (
        <p>
          The work on {displayName(entry.instance)} <strong class="bad">did not stop in time</strong> when term{" "}
          {entry.term} ended at {formatTime(endOf(entry))}.
        </p>
      ))}
      <p class="dim">{error ?? summary}</p>
    </section>
  );
}
