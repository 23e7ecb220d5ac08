package io.waystation.broker.group.readers;

import io.waystation.spi.GroupName;

import java.util.List;

/**
 * One broker group's connection to the others. The methods are called on the group's executor, and
 * must not block, except for {@link #announce}, which is called in the background. Anything that
 * they send may be lost.
 */
public interface Peers {
    /** Returns the broker groups of the cluster. A list that lacks this group means "unknown". */
    List<GroupName> groups();

    /**
     * Passes readers of this group to the {@link AnnouncedReaders} of every node.
     *
     * @param isComplete whether the group has no other readers
     */
    void announce(List<TopicReader> readers, boolean isComplete);

    /** Makes the master of a broker group {@linkplain ReaderSync#repeat list all its readers}. */
    void requestList(GroupName group);

    /**
     * Runs a long task outside the group's executor, after the earlier ones. By default it runs at
     * once.
     *
     * @return false if the task will not run
     */
    default boolean runInBackground(Runnable task) {
        task.run();
        return true;
    }
}
