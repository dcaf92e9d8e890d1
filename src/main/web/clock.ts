import {useEffect, useState} from "preact/hooks";
import type {Polled} from "./api";

const TICK_MILLIS = 500;

/** Renders the page periodically, so that durations advance and responses expire. Returns the number of ticks. */
export function useTicks() {
  const [ticks, setTicks] = useState(0);
  useEffect(() => void setInterval(() => setTicks(previous => previous + 1), TICK_MILLIS), []);
  return ticks;
}

/** Returns the current time on the server, because the browser's clock may be wrong. */
export const serverTime = ({value, requestedAt}: Polled<{asOf: string}>) =>
  Date.now() + (value ? Date.parse(value.asOf) - requestedAt : 0);
