package io.waystation.broker.remoting.resend;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.lifecycle.MasterQueries;
import io.waystation.broker.group.state.GroupView;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.store.MessageSink;
import io.waystation.spi.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Deduplicates sends that producers retry after an election, because the previous master may have
 * stored them without responding. A duplicate gets the original's result. The whole message is
 * compared, because RocketMQ's client keeps the unique key when an application reuses a message
 * object. Delayed and half messages are never treated as duplicates. Thread-safe.
 */
public final class SendDeduplicator {
    /**
     * How far back the log is searched for the original of a duplicate send, measured from the
     * timestamp of the previous master's last record.
     */
    private static final long AGE_MS_MAX = TimeUnit.SECONDS.toMillis(10);

    /** The time after an election during which sends are checked for duplicates. */
    private static final long WINDOW_NS = TimeUnit.SECONDS.toNanos(60);

    /**
     * The maximum number of stored messages that a send is compared with. It bounds the work if a
     * producer sends every message with the same key.
     */
    private static final int CANDIDATES_MAX = 16;

    private final MasterQueries masterQueries;
    private final GroupView view;
    private final HostAddress storeHost;
    private final NodeClock clock;
    private volatile @Nullable Election election;

    private record Election(long untilNs, long lastTimeMs) {}

    private record Location(int queueId, long offset) {}

    public SendDeduplicator(
            GroupView view, MasterQueries masterQueries, HostAddress storeHost, NodeClock clock) {
        this.masterQueries = masterQueries;
        this.view = view;
        this.storeHost = storeHost;
        this.clock = clock;
    }

    /**
     * Starts the period during which sends are checked for duplicates. Must be called when this
     * node becomes master, before it writes.
     */
    public void elected() {
        election = new Election(clock.monotonicNs() + WINDOW_NS, view.lastTimeMs());
    }

    /**
     * Responds to a validated send if it is a duplicate. May read the disk.
     *
     * @param refused called instead of responding if the group would currently refuse a new write,
     *     for example because fewer than {@code minInSync} replicas are in sync
     * @return false if the send is new and has to be stored
     */
    public boolean respondIfDuplicate(
            RemotingChannel channel,
            RemotingCommand request,
            SendRequestHeader header,
            Consumer<Refusal> refused) {
        RemotingCommand response = firstResponse(request, header);
        if (response == null) {
            return false;
        }
        request.retain();
        masterQueries.whenWritable(
                () -> {
                    request.release();
                    channel.respond(response);
                },
                refusal -> {
                    refused.accept(refusal);
                    request.release();
                });
        return true;
    }

    private @Nullable RemotingCommand firstResponse(
            RemotingCommand request, SendRequestHeader header) {
        Election last = election;
        // One-way sends are never retried.
        if (last == null || clock.monotonicNs() - last.untilNs >= 0 || request.isOneWay()) {
            return null;
        }
        TopicSettings topic = view.topic(header.topic());
        List<SentMessage> messages = SentMessage.of(request, header);
        String key = messages.getFirst().uniqueKey();
        if (topic == null || key == null) {
            return null;
        }
        for (Location first : candidates(header.topic(), key, last)) {
            List<String> ids = identicalIds(topic, first, messages);
            if (ids.size() == messages.size()) {
                return SendResponseHeader.write(
                        request.response(ResponseCode.SUCCESS),
                        String.join(",", ids),
                        first.queueId,
                        first.offset,
                        header.batch() ? null : key);
            }
        }
        return null;
    }

    private List<Location> candidates(String topic, String key, Election last) {
        List<Location> found = new ArrayList<>();
        MessageSink collect =
                (offset, bytes) -> found.add(new Location(stored(bytes).queueId(), offset));
        view.finder()
                .byKey(
                        KeyHash.of(topic, key),
                        last.lastTimeMs - AGE_MS_MAX,
                        last.lastTimeMs,
                        position -> {
                            view.finder().at(position, collect);
                            return found.size() < CANDIDATES_MAX;
                        });
        return found;
    }

    /**
     * Compares the messages of a send with the stored messages that start at the given location.
     * Returns the ids of the matching stored messages, up to the first mismatch. Their offsets must
     * be consecutive, because a response carries only the first offset of a batch.
     */
    private List<String> identicalIds(
            TopicSettings topic, Location first, List<SentMessage> messages) {
        List<String> ids = new ArrayList<>();
        QueueIndex.Limits limits =
                new QueueIndex.Limits(messages.size(), BatchRecord.LENGTH_MAX, messages.size());
        view.queue(topic, first.queueId)
                .read(
                        first.offset,
                        limits,
                        tags -> true,
                        (offset, bytes) -> {
                            StoredMessage stored = stored(bytes);
                            if (offset == first.offset + ids.size()
                                    && messages.get(ids.size()).isIdenticalTo(stored)) {
                                ids.add(OffsetMessageId.encode(storeHost, stored.physicalOffset()));
                            }
                            return true;
                        });
        return ids;
    }

    private static StoredMessage stored(ByteBuffer bytes) {
        return new StoredMessage().wrap(bytes, bytes.position());
    }
}
