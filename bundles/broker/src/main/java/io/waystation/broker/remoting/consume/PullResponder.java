package io.waystation.broker.remoting.consume;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.broker.remoting.session.MemberFilters;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.store.QueueIndex;
import io.waystation.internal.store.QueueIndex.Limits;
import io.waystation.internal.store.QueueIndex.QueueRead;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.header.PullResponseHeader;

import java.nio.ByteBuffer;

/** Reads the messages of a pull, and sends its response. Thread-safe. */
final class PullResponder {
    private static final int MESSAGES_MAX = 1_024;

    /**
     * The size limit of a response. Clients reject frames above 16 MiB. The first message is
     * returned even if it exceeds the limit.
     */
    private static final int BODY_BYTES_MAX = 4 << 20;

    /** The maximum number of index entries scanned for one response. */
    private static final int SCANNED_MAX = 16_384;

    private static final int MESSAGE_BYTES_ESTIMATE = 1_280;
    private static final int INITIAL_BUFFER_BYTES_MAX = 256 << 10;

    private final Traffic traffic;

    /** The result of a read. The receiver must respond with the body, or release it. */
    record Found(QueueRead read, ByteBuf body) {}

    PullResponder(Traffic traffic) {
        this.traffic = traffic;
    }

    /** Reads the matching messages from an offset, which may block on the disk. */
    static Found find(Pull pull, MemberFilters members, long from, long max, int messagesMax) {
        int messages =
                Math.clamp(pull.header().maxMsgNums(), 1, Math.min(MESSAGES_MAX, messagesMax));
        int bytes =
                pull.channel()
                        .flow()
                        .responseBytes(Math.clamp(pull.header().maxMsgBytes(), 1, BODY_BYTES_MAX));
        long expected = Math.min(messages, max - from) * MESSAGE_BYTES_ESTIMATE;
        ByteBuf body =
                PooledByteBufAllocator.DEFAULT.directBuffer(
                        (int) Math.min(expected, INITIAL_BUFFER_BYTES_MAX));
        boolean isDone = false;
        try {
            QueueRead read =
                    members.read(
                            pull.queue(),
                            from,
                            new Limits(messages, bytes, SCANNED_MAX),
                            pull.filter(),
                            (offset, message) -> {
                                append(
                                        body,
                                        ClientCompatibility.decodable(message, pull.request()));
                                return true;
                            });
            isDone = true;
            return new Found(read, body);
        } finally {
            if (!isDone) {
                body.release();
            }
        }
    }

    private static void append(ByteBuf body, ByteBuffer message) {
        int length = body.writerIndex() + message.remaining();
        if (length > BODY_BYTES_MAX) {
            // Set the exact capacity, because the allocator would round up to as much as twice the
            // size.
            body.capacity(length);
        }
        body.writeBytes(message);
    }

    void respondFound(Pull pull, Found found, long max) {
        String topic = pull.header().topic();
        int messages = found.read.count();
        traffic.read(topic, pull.header().consumerGroup(), messages, found.body.readableBytes());
        traffic.zones().read(pull.channel(), pull.request(), topic, messages);
        RemotingCommand response =
                pull.request().response(ResponseCode.SUCCESS).withBody(found.body);
        pull.channel()
                .respond(
                        PullResponseHeader.write(
                                response,
                                0,
                                found.read.nextOffset(),
                                pull.queue().minOffset(),
                                max));
    }

    /** Responds to a pull that has found no matching message and cannot wait any longer. */
    void respondEmpty(Pull pull, long offset) {
        respond(
                pull,
                offset == pull.header().queueOffset()
                        ? ResponseCode.PULL_NOT_FOUND
                        : ResponseCode.PULL_RETRY_IMMEDIATELY,
                offset);
    }

    /** Responds without messages, and with the offset at which the client is to continue. */
    void respond(Pull pull, int code, long next) {
        pull.returnPermits();
        traffic.missed();
        QueueIndex queue = pull.queue();
        pull.channel()
                .respond(
                        PullResponseHeader.write(
                                pull.request().response(code),
                                0,
                                next,
                                queue.minOffset(),
                                queue.nextOffset()));
    }

    void busy(Pull pull) {
        pull.returnPermits();
        pull.channel()
                .respond(
                        pull.request()
                                .response(ResponseCode.SYSTEM_BUSY, "too many queued disk reads"));
    }
}
