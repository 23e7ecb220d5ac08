package io.waystation.internal.call;

import java.util.List;

/** The calls for the deleted topics and consumer groups. */
public final class DeletionCalls {
    public static final BrokerCall<None, Deletions> LIST =
            BrokerCall.of("deletions.list", None.class, Deletions.class);
    public static final BrokerCall<Undelete, None> UNDELETE =
            BrokerCall.of("deletions.undelete", Undelete.class, None.class);

    private DeletionCalls() {}

    /**
     * What one broker group can undelete.
     *
     * @param windowMs how long a deletion made now could be undone; 0 if it would be final
     * @param keepsPurges whether that holds for a purge too
     */
    public record Deletions(long windowMs, boolean keepsPurges, List<DeletedObject> objects) {}

    /** Starts to undo the deletion at a log position. It is listed until that is done. */
    public record Undelete(long position) implements Audited {
        @Override
        public AuditEntry audit() {
            return new AuditEntry("UNDELETE", "", "position=" + position);
        }
    }
}
