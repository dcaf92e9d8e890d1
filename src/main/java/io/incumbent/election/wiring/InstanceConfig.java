package io.incumbent.election.wiring;

import io.smallrye.config.ConfigMapping;
import io.smallrye.config.WithDefault;
import java.util.Optional;

/** Settings for this instance's identity and eligibility. */
@ConfigMapping(prefix = "incumbent.instance")
public interface InstanceConfig {

    /**
     * The prefix of the instance ID. Incumbent appends 8 random hexadecimal digits at every startup, so several
     * instances can share a name. If unset, the hostname is used.
     */
    Optional<String> name();

    /**
     * Whether this instance can become the leader. An ineligible instance still reports the current leader. If you
     * configure standbys to accept and deliver signals, an ineligible instance does so too.
     */
    @WithDefault("true")
    boolean eligible();

    /**
     * The priority of this instance, which can be negative. The eligible standby with the highest priority wins
     * handovers and elections.
     */
    @WithDefault("0")
    int priority();

    /**
     * A local directory that only this instance uses. The directory must survive a process restart, but it does not
     * need to survive a reboot. If the leader crashes and restarts with the same directory, failover can happen before
     * the TTL expires.
     */
    Optional<String> runtimeDirectory();
}
