package io.waystation.broker.remoting.admin;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.waystation.broker.group.format.KeyHash;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.TraceKeys;
import io.waystation.internal.store.MessageFinder;
import io.waystation.internal.store.QueueIndex;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.QueueEntries;
import io.waystation.wire.header.QueryMessageRequestHeader;
import io.waystation.wire.header.QueueRequestHeader;
import io.waystation.wire.header.ViewMessageRequestHeader;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Looks up messages by log position and by key. Disk reads run on reader threads. */
public final class MessageProcessor {
    private static final int FOUND_MAX = 64;
    private static final int BODY_BYTES_MAX = 8 << 20;

    private final BrokerContext context;

    public MessageProcessor(BrokerContext context) {
        this.context = context;
    }

    public void view(RemotingChannel channel, RemotingCommand request) {
        long position = ViewMessageRequestHeader.decode(request).physicalOffset();
        context.readMessages(
                channel,
                request,
                () -> {
                    ByteBuf body = PooledByteBufAllocator.DEFAULT.directBuffer();
                    boolean isFound = position >= 0 && append(request, position, body);
                    RemotingCommand response =
                            isFound
                                    ? request.response(ResponseCode.SUCCESS)
                                    : request.response(
                                            ResponseCode.SYSTEM_ERROR,
                                            "no message exists at position " + position);
                    channel.respond(response.withBody(body));
                });
    }

    private boolean append(RemotingCommand request, long position, ByteBuf body) {
        return context.view()
                .finder()
                .at(
                        position,
                        (offset, message) -> {
                            body.writeBytes(
                                    ClientCompatibility.decodable(message.duplicate(), request));
                            return true;
                        });
    }

    /** Responds with the log position, size and tags of the messages in a range of a queue. */
    public void entries(RemotingChannel channel, RemotingCommand request) {
        QueueRequestHeader header = QueueRequestHeader.decode(request);
        long from = request.requiredLong("index");
        int count = Math.clamp(request.requiredInt("count"), 1, FOUND_MAX);
        long id = context.topicWithQueue(header.topic(), header.queueId()).queue(header.queueId());
        context.read(
                channel,
                request,
                () -> {
                    QueueIndex queue = context.view().queue(id);
                    QueueEntries found = new QueueEntries(queue.minOffset(), queue.nextOffset());
                    queue.read(
                            from,
                            new QueueIndex.Limits(count, BODY_BYTES_MAX, count),
                            tags -> true,
                            (offset, message) -> {
                                StoredMessage stored =
                                        new StoredMessage().wrap(message, message.position());
                                found.add(
                                        stored.physicalOffset(),
                                        stored.totalSize(),
                                        stored.property(PropertyName.TAGS));
                                return true;
                            });
                    channel.respond(
                            request.response(ResponseCode.SUCCESS).withBody(found.encode()));
                });
    }

    public void query(RemotingChannel channel, RemotingCommand request) {
        QueryMessageRequestHeader header = QueryMessageRequestHeader.decode(request);
        context.readMessages(channel, request, () -> query(channel, request, header));
    }

    private void query(
            RemotingChannel channel, RemotingCommand request, QueryMessageRequestHeader header) {
        // Search the half messages before the index, so that a transaction that commits in between
        // is not missed.
        ByteBuffer half =
                request.has(WaystationRequestCode.HALF_FIELD)
                        ? context.view()
                                .findHalf(each ->
                                        matchesQuery(new StoredMessage().wrap(each, 0), header))
                        : null;
        MessageFinder finder = context.view().finder();
        int max = Math.clamp(header.maxNum(), 1, FOUND_MAX);
        List<Long> positions = new ArrayList<>();
        finder.byKey(
                KeyHash.of(header.topic(), header.key()),
                header.beginTimestampMs(),
                header.endTimestampMs(),
                position -> {
                    positions.add(position);
                    return positions.size() < max;
                });
        ByteBuf body = PooledByteBufAllocator.DEFAULT.directBuffer();
        if (half != null) {
            body.writeBytes(half);
        }
        for (long position : positions) {
            finder.at(
                    position,
                    (offset, message) -> {
                        StoredMessage stored =
                                new StoredMessage().wrap(message, message.position());
                        boolean isIncluded =
                                matchesQuery(stored, header)
                                        && (!body.isReadable()
                                                || body.readableBytes() + stored.totalSize()
                                                        <= BODY_BYTES_MAX);
                        if (isIncluded) {
                            body.writeBytes(
                                    ClientCompatibility.decodable(message.duplicate(), request));
                        }
                        return isIncluded;
                    });
        }
        RemotingCommand response =
                body.isReadable()
                        ? request.response(ResponseCode.SUCCESS)
                        : request.response(ResponseCode.QUERY_NOT_FOUND, "no message has this key");
        channel.respond(
                response.add("indexLastUpdateTimestamp", context.clock().wallMs())
                        .add(
                                "indexLastUpdatePhyoffset",
                                context.view().storeStatus().appliedPosition())
                        .withBody(body));
    }

    /**
     * Returns whether a message really has the queried topic and key, which rules out hash
     * collisions.
     */
    private static boolean matchesQuery(StoredMessage message, QueryMessageRequestHeader header) {
        if (!message.topic().equals(header.topic())) {
            return false;
        }
        if (header.key().equals(message.property(PropertyName.UNIQ_KEY))) {
            return true;
        }
        String keys = message.property(PropertyName.KEYS);
        if (header.uniqueKey() || keys == null) {
            return false;
        }
        return header.topic().equals(Names.TRACE_TOPIC)
                ? TraceKeys.of(keys).anyMatch(header.key()::equals)
                : Arrays.asList(keys.split(" ")).contains(header.key());
    }
}
