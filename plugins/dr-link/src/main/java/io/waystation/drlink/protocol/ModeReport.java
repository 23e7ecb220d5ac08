package io.waystation.drlink.protocol;

import io.waystation.spi.text.Text;

/**
 * What the master of a primary site reports about the mode of its link.
 *
 * @param isSyncConfigured whether its {@code dr.mode} is {@code sync}
 * @param required the log position that the mirror must have reached to hold all acknowledged
 *     writes; -1 if the phase is {@code ASYNC}
 * @param reason why the configured mode is not in force, as a sentence; otherwise empty
 */
public record ModeReport(boolean isSyncConfigured, Phase phase, long required, Text reason) {
    /** The report of any other replica. */
    public static final ModeReport NONE = new ModeReport(false, Phase.ASYNC, -1, Text.EMPTY);

    /** The states of the link. Their names are part of the link's protocol. */
    public enum Phase {
        /** The primary does not wait for the mirror, or is about to stop waiting. */
        ASYNC,
        /** The primary waits for the mirror, which has not reached {@code required}. */
        CATCHING_UP,
        /** The mirror has just confirmed that it has all acknowledged writes. */
        SYNC,
        /** The primary waits for a mirror that has stopped responding, but is not lost yet. */
        WAITING,
        /** The mirror is lost, and the primary refuses writes. */
        REFUSING
    }
}
