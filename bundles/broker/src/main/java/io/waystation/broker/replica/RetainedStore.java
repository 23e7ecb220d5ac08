package io.waystation.broker.replica;

import io.waystation.spi.GroupName;

import java.nio.file.Path;
import java.util.Locale;

/**
 * A store directory that no replica uses any more, and that stays in the quarantine until an
 * operator removes it.
 *
 * @param id an id that is unique among the quarantine entries of this node
 * @param detail why the store was retained, in English; empty if that was not recorded
 * @param retainedAtMs the time at which the store was retained, in milliseconds since the epoch
 */
public record RetainedStore(
        String id, GroupName group, Cause cause, String detail, long retainedAtMs, Path directory) {

    /** The detail of a store whose broker group no longer exists. It is stored. */
    public static final String GROUP_DELETED = "the broker group was deleted";

    boolean isOfDeletedGroup() {
        return cause == Cause.REMOVED && detail.equals(GROUP_DELETED);
    }

    /**
     * The reason why a store was moved to the quarantine. The constant names are part of the
     * directory names.
     */
    public enum Cause {
        /** The replica was removed from this node, or its group was deleted. */
        REMOVED,
        /** The node joined a cluster. */
        LEFT,
        /** The store failed a checksum, or did not open. */
        DAMAGED,
        /** The store was replaced with a copy of the master's store. */
        REBUILT,
        /** The store was replaced with a snapshot from the other disaster-recovery site. */
        RESEEDED,

        /** The store was replaced by a restore from a backup. */
        RESTORED;

        /** Returns the name in lower case. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }
}
