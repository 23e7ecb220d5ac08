package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.body.TopicStatsTable;

import org.junit.jupiter.api.Test;

import java.util.Collections;

class MessageCountTest {
    /** An unclean election leaves offset gaps, which contain no messages. */
    @Test
    void excludesOffsetGaps() {
        TopicStatsTable table =
                new TopicStatsTable(
                        0,
                        Collections.singletonMap(
                                new MessageQueue("T", "b", 0), new TopicOffset(0, 1_000, 1, 990)));
        assertEquals(10, MessageCount.ofTopic(Collections.singletonList(table)).messages());
    }
}
