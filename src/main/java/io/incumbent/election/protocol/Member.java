package io.incumbent.election.protocol;

import java.time.Duration;

/**
 * Another instance of the group, as the leader has read it from PostgreSQL.
 *
 * @param heartbeat changes with every heartbeat. It is never compared with a clock.
 * @param silenceLimit how long the instance must send no heartbeat before it counts as gone
 * @param stopped whether its shutdown, or its release after a crash, has been recorded
 */
public record Member(String instance, String heartbeat, Duration silenceLimit, boolean stopped) {}
