package io.waystation.broker.group.state;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.group.GroupFixture;
import io.waystation.broker.group.format.QueueKey;
import io.waystation.broker.group.format.TopicSettings;

import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.Set;

final class GroupsByTopicTest {
    @Test
    void aGroupReadsATopicUntilItsLastOffsetIsRemoved() {
        GroupsByTopic index = new GroupsByTopic();
        index.count(new QueueKey("g", 7L << 32), 1);
        index.count(new QueueKey("g", (7L << 32) + 1), 1);
        index.count(new QueueKey("g", 7L << 32), -1);
        assertEquals(Map.of(7, Set.of("g")), index.view());

        index.count(new QueueKey("g", (7L << 32) + 1), -1);
        assertEquals(Map.of(), index.view());
    }

    @Test
    void isLoadedWithTheOffsets() {
        GroupFixture group = new GroupFixture().started();
        group.send("T", 0, "message");
        group.executor.run();
        TopicSettings topic = group.engine.view().topic("T");
        long[] queues = {topic.queue(0), topic.queue(1)};
        group.engine.offsets().updateOffsets("g", queues, new long[2], group.completion(""));
        group.executor.run();

        GroupState loaded = new GroupState(new PendingState(group.store));
        loaded.load(group.store.state());
        assertEquals(Map.of(topic.number(), Set.of("g")), loaded.consumerGroupsByTopic());
    }
}
