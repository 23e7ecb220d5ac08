package io.waystation.jms.link;

/** When a call waits for its commit, as a URL option such as {@code blockOnAcknowledge} says. */
public enum Waiting {
    /** The option is true. */
    ALWAYS,

    /** The option is not set. The call waits unless the client has a safe way not to. */
    IF_NEEDED,

    /** The option is false. */
    NEVER
}
