package io.waystation.management.messaging.undelete;

import io.waystation.internal.call.DeletedObject;

import java.util.List;

/** The brokers that keep some kinds of deleted objects. Thread-safe; calls block. */
interface DeletionSource {

    /** Returns how long a deletion made now could be undone; 0 if it would be final. */
    long windowMs(boolean ofPurge);

    /** Returns the deletions, oldest first. */
    List<DeletedObject> list();

    /** Starts to undo a deletion. */
    void undelete(DeletedObject deleted);

    /** Fails if {@link #list} would omit a part of a deletion. */
    default void requireComplete() {}
}
