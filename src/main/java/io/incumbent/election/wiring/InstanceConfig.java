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

    /** Whether this instance can become the leader. An ineligible instance otherwise behaves like a standby. */
    @WithDefault("true")
    boolean eligible();

    /** The priority of this instance, which can be negative. Elections prefer higher values. */
    @WithDefault("0")
    int priority();

    /**
     * A local directory of this instance, for fast failover after a crash. It must survive a process restart, but need
     * not survive a reboot.
     */
    Optional<String> runtimeDirectory();
}
