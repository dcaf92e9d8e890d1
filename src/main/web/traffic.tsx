import {area, curveMonotoneX} from "d3-shape";
import {type SignalPage, type TrafficBucket, usePolled} from "./api";
import {formatSeconds, formatNumber} from "./text";
import {Axis, percentScale} from "./timeline";

/** The server counts at most this many of the most recent signals. */
const MAX_COUNTED_SIGNALS = 50_000;
/** Failed signals reveal the sources that have had no traffic in the last hour. */
const MAX_FAILED_SIGNALS = 500;
const MINUTE_MILLIS = 60_000;

const sum = (buckets: TrafficBucket[], field: "received" | "completed" | "open") =>
  buckets.reduce((total, bucket) => total + bucket[field], 0);

const latest = (buckets: TrafficBucket[], field: "completedAt" | "failedAt") =>
  Math.max(0, ...buckets.map(bucket => Date.parse(bucket[field] ?? "") || 0));

function TargetHealth({buckets, hasFailures, now}: {buckets: TrafficBucket[]; hasFailures: boolean; now: number}) {
  const lastSuccess = latest(buckets, "completedAt");
  const title = lastSuccess ? `Last successful delivery ${formatSeconds(now - lastSuccess)} ago` : undefined;
  if (latest(buckets, "failedAt") > lastSuccess || (!lastSuccess && hasFailures)) {
    return (
      <span class="pill bad" title={title}>
        Failing
      </span>
    );
  }
  return (
    <span class={lastSuccess ? "pill good" : "pill"} title={title}>
      {lastSuccess ? "Healthy" : "Unknown"}
    </span>
  );
}

export function Traffic({now}: {now: number}) {
  const failed =
    usePolled<SignalPage>(`signals?status=FAILED&limit=${MAX_FAILED_SIGNALS}`, 15_000).value?.signals ?? [];
  const {value: buckets = [], error} = usePolled<TrafficBucket[]>("queue/traffic", 15_000);
  const bucketsByMinute = Map.groupBy(buckets, bucket => Date.parse(bucket.minute));
  const received = sum(buckets, "received");
  const truncated = received >= MAX_COUNTED_SIGNALS;
  const receivedIn = (minute: number) => sum(bucketsByMinute.get(minute) ?? [], "received");
  const currentMinute = now - (now % MINUTE_MILLIS);
  const previousMinute = currentMinute - MINUTE_MILLIS;
  // Leave out the current minute for as long as its partial count would look like a drop in traffic.
  const to = receivedIn(currentMinute) > receivedIn(previousMinute) ? currentMinute : previousMinute;
  const from = truncated ? Math.min(to - MINUTE_MILLIS, ...bucketsByMinute.keys()) : currentMinute - 59 * MINUTE_MILLIS;

  const rates = Array.from({length: (to - from) / MINUTE_MILLIS + 1}, (_, index) =>
    receivedIn(from + index * MINUTE_MILLIS),
  );
  const peak = Math.max(0, ...[...bucketsByMinute.keys()].map(receivedIn));
  const curve = area<number>(
    (_, index) => percentScale(from, to)(from + index * MINUTE_MILLIS),
    100,
    rate => 99 - (95 * rate) / (peak || 1),
  ).curve(curveMonotoneX);
  const sources = [...new Set([...buckets, ...failed].map(({source}) => source))].sort();

  return (
    <div class="pair">
      <section aria-label="Webhook rate">
        <div class="row spread">
          <h2>{truncated ? "Most recent webhooks" : "Webhooks in the last hour"}</h2>
          <span class="dim">
            {error
              ? "Unavailable"
              : `${formatNumber(received)} received, ${formatNumber(sum(buckets, "completed"))} completed`}
          </span>
        </div>
        <small class="dim">Peak: {formatNumber(peak)} per minute</small>
        <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
          <path d={curve(rates) ?? ""} />
          <path class="line" d={curve.lineY1()(rates) ?? ""} />
        </svg>
        <Axis from={from} to={to} />
      </section>
      <section aria-label="Sources">
        <h2>Webhooks by source</h2>
        {sources.length === 0 ? (
          <p class="dim">{error ?? "No webhooks were received in the last hour."}</p>
        ) : (
          <table>
            <thead>
              <tr>
                <th>Source</th>
                <th>Received</th>
                <th>Pending</th>
                <th>Target</th>
              </tr>
            </thead>
            <tbody>
              {sources.map(source => {
                const sourceBuckets = buckets.filter(bucket => bucket.source === source);
                const hasFailures = failed.some(signal => signal.source === source);
                return (
                  <tr key={source}>
                    <th scope="row" class="truncate">
                      {source}
                    </th>
                    <td>{formatNumber(sum(sourceBuckets, "received"))}</td>
                    <td>{sum(sourceBuckets, "open")}</td>
                    <td>
                      <TargetHealth buckets={sourceBuckets} hasFailures={hasFailures} now={now} />
                    </td>
                  </tr>
                );
              })}
            </tbody>
          </table>
        )}
      </section>
    </div>
  );
}
