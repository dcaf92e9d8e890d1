/** Returns an instance ID without the random suffix that distinguishes one process from the next. */
export const displayName = (instance: string) => instance.replace(/-[0-9a-f]{8}$/, "");

function formatUnits(seconds: number, majorSize: number, majorUnit: string, minorSize: number, minorUnit: string) {
  const major = `${Math.floor(seconds / majorSize)}\u00a0${majorUnit}`;
  const minor = Math.floor((seconds % majorSize) / minorSize);
  return minor ? `${major} ${minor}\u00a0${minorUnit}` : major;
}

/**
 * Formats a duration in at most two units, with decimals if it is shorter than a minute. The CLI formats outages in the
 * same way.
 */
export function formatDuration(millis: number): string {
  const seconds = millis / 1000;
  if (seconds < 60) return `${Math.max(0.01, seconds).toFixed(seconds < 1 ? 2 : 1)}\u00a0s`;
  if (seconds < 3_600) return formatUnits(seconds, 60, "min", 1, "s");
  if (seconds < 86_400) return formatUnits(seconds, 3_600, "h", 60, "min");
  return formatUnits(seconds, 86_400, "d", 3_600, "h");
}

/** Formats a duration that keeps changing, for which fractions of a second would be distracting. */
export const formatSeconds = (millis: number) =>
  millis < 60_000 ? `${Math.max(0, Math.floor(millis / 1000))}\u00a0s` : formatDuration(millis);

export const formatElapsed = (time: string, now: number) => formatSeconds(now - Date.parse(time));

export const formatNumber = (number: number) => number.toLocaleString("en");

export const pluralize = (count: number, noun: string) => `${formatNumber(count)} ${noun}${count === 1 ? "" : "s"}`;

export const formatDate = (time: Date) => time.toLocaleDateString("en", {month: "short", day: "numeric"});

/** Formats a time in the browser's time zone, and includes the date unless it is today. */
export function formatTime(timestamp: string | number): string {
  const time = new Date(timestamp);
  const isToday = time.toDateString() === new Date().toDateString();
  return (isToday ? "" : `${formatDate(time)}, `) + time.toLocaleTimeString("en-GB");
}

/** The maximum of a date and time field. Without one, browsers accept years with six digits. */
export const MAX_TIME = "9999-12-30T00:00";
