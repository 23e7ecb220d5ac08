package io.waystation.migration.finish;

import io.waystation.migration.remote.Backlog;
import io.waystation.migration.remote.Brokers;
import io.waystation.migration.remote.Client;
import io.waystation.migration.remote.Reply;
import io.waystation.migration.remote.Survey;
import io.waystation.migration.state.Migration;
import io.waystation.migration.state.Placement;
import io.waystation.migration.state.Placement.Stage;
import io.waystation.migration.state.Side;
import io.waystation.spi.text.Text;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.TopicOffset;
import io.waystation.wire.message.StoredMessage;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds producers that send to RocketMQ although the routes of a topic no longer lead there. One
 * with a cached queue does so even after it has joined. Blocks.
 */
record LateSends(Survey survey, Migration migration, Blockers blockers, long nowMs) {

    /** Adds a blocker if such a producer may still run, and returns whether it did. */
    boolean check(String topic, Backlog backlog) {
        Placement placement = migration.placement(topic);
        if (placement.writer() != Side.WAYSTATION) {
            return false;
        }
        long deadlineMs =
                placement.sinceMs() + (placement.stage() == Stage.SETTLED ? 0 : lifetimeMs());
        boolean isFound = false;
        for (Map.Entry<MessageQueue, TopicOffset> queue : backlog.queues().entrySet()) {
            if (queue.getValue().messageCount() > 0
                    && queue.getValue().lastUpdateMs() > deadlineMs) {
                isFound |= checkLast(queue.getKey(), queue.getValue(), deadlineMs);
            }
        }
        return isFound;
    }

    private long lifetimeMs() {
        return migration.source().routeLifetime().toMillis();
    }

    private boolean checkLast(MessageQueue queue, TopicOffset offsets, long deadlineMs) {
        Brokers source = survey.at(Side.ROCKETMQ);
        Reply last = source.pull(queue, offsets.maxOffset() - 1, 1);
        if (!last.isSuccess() || last.body().length == 0) {
            blockers.add("sender:" + queue.topic(), describe(queue, "?", offsets.lastUpdateMs()));
            return true;
        }
        StoredMessage message = new StoredMessage().wrap(ByteBuffer.wrap(last.body()), 0);
        // A timer or a transaction is stored late, but keeps the time of its send.
        long sentMs = message.bornTimestamp();
        if (sentMs <= deadlineMs) {
            return false;
        }
        String address = message.bornHost().toString();
        Optional<Client> connected =
                source.producers().orElse(List.of()).stream()
                        .filter(client -> client.address().equals(address))
                        .findAny();
        Text reason = describe(queue, connected.map(Client::label).orElse(address), sentMs);
        if (connected.isEmpty() && nowMs - sentMs > lifetimeMs()) {
            blockers.note(reason);
            return false;
        }
        blockers.add("sender:" + queue.topic(), reason);
        return true;
    }

    private static Text describe(MessageQueue queue, String producer, long sentMs) {
        return Text.of(
                "MIGRATION_LATE_SEND",
                "Producer {0} sent to topic {1} at RocketMQ after its switch, at {2}. If it has"
                        + " cached a queue or has the old address, correct and restart it",
                producer,
                queue.topic(),
                Instant.ofEpochMilli(sentMs).toString());
    }
}
