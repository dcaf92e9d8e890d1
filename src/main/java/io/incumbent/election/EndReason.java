package io.incumbent.election;

import io.incumbent.platform.logging.Coded;

/** The reason why a term ended. */
public enum EndReason implements Coded {
    /** An operator, or the application, asked the leader to step down. */
    STEPPED_DOWN,
    /** The leader's application was unhealthy and a standby was available. */
    UNHEALTHY,
    /** The leader handed over to an instance of higher priority. */
    FAILBACK,
    /** The leader had neither a program nor a session socket, and handed over to an instance that has one. */
    NO_WORK,

    /** The leader shut down gracefully. */
    SHUTDOWN,
    /** The leader's process died. The next process to use the same runtime directory records this reason. */
    CRASHED,
    /** The supervised program exited on its own. */
    EXITED,
    /** The program kept failing and a standby was available, or the session reported a failure. */
    FAILED,
    /** The application session that the term belonged to ended, or no session was ready to take the term. */
    DETACHED,
    /** The term expired because it was not renewed. The next leader records this reason. */
    EXPIRED,
    /** Another instance holds a higher term. */
    SUPERSEDED,
    /** Redis and PostgreSQL disagreed about which instance was the leader. */
    SPLIT_BRAIN,
    /** The term was granted but failed verification, so no instance ever acted as its leader. */
    UNVERIFIED
}
