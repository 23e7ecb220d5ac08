package io.waystation.broker.group.metadata;

import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.format.TopicSettings;

/**
 * The commands that commit consumer offsets. Thread-safe; a replica that is not master refuses
 * them.
 */
public interface OffsetCommands {
    /**
     * Commits a consumer group's offsets in the given queues.
     *
     * @param queues queue identifiers, as returned by {@link TopicSettings#queue}
     * @param toOffsets the offset of the next message to consume in each queue; not negative
     */
    void updateOffsets(String group, long[] queues, long[] toOffsets, Completion completion);

    /**
     * Commits a consumer offset asynchronously. The offset is written in a batch a few milliseconds
     * later, and can be lost if the process or the mastership ends first.
     */
    void updateOffsetAsync(String group, long queue, long toOffset);
}
