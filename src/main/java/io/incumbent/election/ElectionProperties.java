package io.incumbent.election;

import java.time.Duration;

/**
 * The parts of the election's configuration that other packages depend on.
 *
 * @param trustPeriod how long a leader may act after it has requested a successful lease renewal
 * @param worstCaseFailover the longest time without a leader after a crash
 * @param noticeTime how long a leader may take to notice a store outage or an operator command
 * @param outageLimit how long a leader may ride through a PostgreSQL outage, or zero if it does not
 * @param checksApplicationHealth whether a health URL is configured
 */
public record ElectionProperties(
        Duration trustPeriod,
        Duration worstCaseFailover,
        Duration noticeTime,
        Duration outageLimit,
        boolean checksApplicationHealth) {}
