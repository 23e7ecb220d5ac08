package io.waystation.management.messaging;

import io.waystation.client.Admin;
import io.waystation.client.Puller;
import io.waystation.management.core.connect.Cluster;
import io.waystation.wire.body.MessageQueue;

import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives offsets in the remaining broker groups to a consumer group that has some only in the one
 * that a topic leaves. The brokers do that too, but only once a reader is a minute old.
 * Thread-safe; blocks.
 */
public record ReaderHandover(Cluster cluster, String leaving, Set<String> remaining) {
    /** Call it before the topic's offsets are deleted. Fails if a broker group is unknown. */
    public void keepReaders(String topic) {
        Admin admin = cluster.completeAdmin();
        for (String consumer : admin.consumerGroups(topic)) {
            Set<String> hosts =
                    admin.progress(consumer).keySet().stream()
                            .filter(queue -> queue.topic().equals(topic))
                            .map(MessageQueue::brokerName)
                            .collect(Collectors.toSet());
            if (hosts.contains(leaving) && Collections.disjoint(hosts, remaining)) {
                startAtFirst(consumer, topic);
            }
        }
    }

    private void startAtFirst(String consumer, String topic) {
        Puller puller = cluster.client().puller(consumer);
        for (MessageQueue queue : puller.queues(topic)) {
            if (remaining.contains(queue.brokerName())) {
                puller.commit(queue, puller.minOffset(queue));
            }
        }
    }
}
