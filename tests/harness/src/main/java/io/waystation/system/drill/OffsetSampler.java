package io.waystation.system.drill;

import io.waystation.system.client.QueueRef;
import io.waystation.system.wire.RawConnection;
import io.waystation.system.wire.RawConnection.Response;

import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Polls a consumer group's committed offsets without joining the group. */
final class OffsetSampler implements Runnable {
    private static final int QUERY_CONSUMER_OFFSET = 14;

    private final String brokerAddress;
    private final String group;
    private final List<QueueRef> queues;
    private final UpGate gate;
    private final OffsetTimeline timeline;

    OffsetSampler(
            String brokerAddress,
            String group,
            List<QueueRef> queues,
            UpGate gate,
            OffsetTimeline timeline) {
        this.brokerAddress = brokerAddress;
        this.group = group;
        this.queues = queues;
        this.gate = gate;
        this.timeline = timeline;
    }

    @Override
    public void run() {
        while (gate.awaitUp()) {
            try (RawConnection connection = RawConnection.open(brokerAddress)) {
                while (gate.awaitUp()) {
                    queues.forEach(queue -> sample(connection, queue));
                    UpGate.backOff();
                }
            } catch (UncheckedIOException serverKilled) {
                UpGate.backOff();
            }
        }
    }

    private void sample(RawConnection connection, QueueRef queue) {
        long fromNs = System.nanoTime();
        Response response =
                connection.call(
                        QUERY_CONSUMER_OFFSET,
                        Map.of(
                                "consumerGroup",
                                group,
                                "topic",
                                queue.topic(),
                                "queueId",
                                Integer.toString(queue.id()),
                                "setZeroIfNotFound",
                                "false"),
                        "");
        if (response.code() == 0) {
            String offset = Objects.requireNonNull(response.fields().get("offset"));
            timeline.sample(queue, fromNs, System.nanoTime(), Long.parseLong(offset));
        }
    }
}
