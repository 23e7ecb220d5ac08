package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.body.MessageQueue;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

class AllocationTest {

    @Test
    void everyQueueHasOneOwnerAndSharesDifferByOneAtMost() {
        for (int queueCount = 0; queueCount <= 20; queueCount++) {
            for (int memberCount = 1; memberCount <= 9; memberCount++) {
                List<MessageQueue> queues = new ArrayList<>();
                for (int id = 0; id < queueCount; id++) {
                    queues.add(new MessageQueue("T", "b", id));
                }
                List<String> members = new ArrayList<>();
                for (int i = memberCount; i > 0; i--) {
                    members.add("m" + i);
                }
                List<MessageQueue> all = new ArrayList<>();
                List<String> sorted = new ArrayList<>(members);
                Collections.sort(sorted);
                for (int i = 0; i < memberCount; i++) {
                    List<MessageQueue> share =
                            QueueAllocation.average(queues, members, sorted.get(i));
                    int expectedSize =
                            queueCount / memberCount + (i < queueCount % memberCount ? 1 : 0);
                    assertEquals(expectedSize, share.size());
                    all.addAll(share);
                }
                // Each member gets a consecutive range of queues, in member order, as with
                // RocketMQ's average allocation.
                assertEquals(queues, all);
            }
        }
    }

    @Test
    void assignsNoQueuesToNonMember() {
        List<MessageQueue> queues = List.of(new MessageQueue("T", "b", 0));
        assertTrue(QueueAllocation.average(queues, List.of("a"), "b").isEmpty());
        assertTrue(QueueAllocation.average(queues, List.of(), "b").isEmpty());
    }
}
