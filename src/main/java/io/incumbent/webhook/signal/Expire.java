package io.incumbent.webhook.signal;

/** Which signals are dead-lettered when they reach their maximum age. */
public enum Expire {
    /** Only a signal whose delivery attempt has failed. */
    FAILED,
    /** Every signal, even before its first attempt. */
    ALWAYS
}
