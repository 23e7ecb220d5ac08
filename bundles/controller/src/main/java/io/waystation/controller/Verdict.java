package io.waystation.controller;

/** The result of applying a controller command. */
public enum Verdict {
    CONFIRMED,
    /** The command has already been applied. */
    ALREADY_APPLIED,
    GROUP_UNKNOWN,
    NOT_A_MEMBER,
    /** The state has changed since the version on which the sender based the command. */
    STALE_VERSION,
    /** The sender is not the master of the current term. */
    NOT_MASTER,
    /** The candidate may lack committed entries, and no unclean election was permitted. */
    NOT_ELECTABLE,
    /**
     * The command is invalid, such as an in-sync set without its master, a group without members,
     * or the addition of two voters at once.
     */
    INVALID
}
