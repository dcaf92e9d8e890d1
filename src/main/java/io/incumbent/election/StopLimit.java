package io.incumbent.election;

/**
 * What happens to an application session that keeps responding, but has not stopped its work within the stop timeout.
 * The values are in order of severity. A program is always killed at its stop timeout.
 */
public enum StopLimit {
    /** The session may take as long as it needs. */
    WAIT,
    /** Like {@link #WAIT}, but its client is asked to interrupt the work one validity period later. */
    INTERRUPT,
    /** Its deadline is no longer extended, so its work can overlap with that of its successor. */
    ENFORCE
}
