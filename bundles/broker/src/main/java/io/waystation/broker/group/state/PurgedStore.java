package io.waystation.broker.group.state;

import io.waystation.internal.store.ForwardingStore;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.QueueIndex;

/**
 * A store without the messages of the purges that can still be undone. The group's features all
 * read through it, so they treat such a purge like a permanent one.
 */
public final class PurgedStore extends ForwardingStore {
    private final DeletionState deletions;

    public PurgedStore(GroupStore stored, DeletionState deletions) {
        super(stored);
        this.deletions = deletions;
    }

    /** Hides the purged messages of a store that no replica uses. Reads from disk. */
    public static GroupStore load(GroupStore stored) {
        DeletionState deletions = new DeletionState();
        deletions.load(stored.state());
        return new PurgedStore(stored, deletions);
    }

    @Override
    public QueueIndex queue(long queue) {
        long end = deletions.purgedBefore(queue);
        return end == 0 ? super.queue(queue) : new PurgedQueue(super.queue(queue), end);
    }

    @Override
    public MessageFinder finder() {
        return new PurgedFinder(super.finder(), deletions);
    }
}
