package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.EndTransactionRequestHeader;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.header.SendResponseHeader;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.MessageWriter;
import io.waystation.wire.message.OffsetMessageId;
import io.waystation.wire.message.SysFlag;
import io.waystation.wire.net.RemotingChannel;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** The transaction support of a {@link FakeBroker}, which stores its half messages. */
final class FakeTransactions {

    /**
     * The constant that is added to a half message's index to get its log position. It makes the
     * two values differ, so that a test fails if the client confuses them.
     */
    private static final long LOG_OFFSET = 1_000;

    record Half(MessageQueue queue, String body, Map<String, String> properties) {}

    final Map<Long, Half> halves = new ConcurrentHashMap<>();
    final List<EndTransactionRequestHeader> ends = new CopyOnWriteArrayList<>();
    private final AtomicLong next = new AtomicLong();
    private final FakeBroker broker;

    /** If true, end-transaction requests are ignored and get no response. */
    volatile boolean ignoresEndRequests;

    FakeTransactions(FakeBroker broker) {
        this.broker = broker;
    }

    static boolean isHalf(SendRequestHeader header) {
        return (header.sysFlag() & SysFlag.TRANSACTION_MASK) == SysFlag.TRANSACTION_PREPARED;
    }

    RemotingCommand half(
            RemotingChannel channel, RemotingCommand request, SendRequestHeader header) {
        long index = next.getAndIncrement();
        Map<String, String> properties = MessageProperties.toMap(header.properties());
        MessageQueue queue = new MessageQueue(header.topic(), broker.name, header.queueId());
        String body = new String(request.bodyBytes(), StandardCharsets.UTF_8);
        halves.put(index, new Half(queue, body, properties));
        return SendResponseHeader.write(
                request.response(0),
                OffsetMessageId.encode(broker.host, LOG_OFFSET + index),
                header.queueId(),
                index,
                properties.get("UNIQ_KEY"));
    }

    void end(RemotingChannel channel, RemotingCommand request) {
        EndTransactionRequestHeader header = EndTransactionRequestHeader.decode(request);
        if (ignoresEndRequests) {
            return;
        }
        ends.add(header);
        if (header.commitLogOffset() != LOG_OFFSET + header.tranStateTableOffset()) {
            channel.respond(request.response(ResponseCode.SYSTEM_ERROR, "no half message there"));
            return;
        }
        Half half =
                header.commitOrRollback() == SysFlag.TRANSACTION_NONE
                        ? null
                        : halves.remove(header.tranStateTableOffset());
        if (half != null && header.commitOrRollback() == SysFlag.TRANSACTION_COMMIT) {
            broker.put(half.queue, half.body, half.properties);
        }
        channel.respond(request.response(0));
    }

    /** Sends a transaction check for a half message to all connected clients. */
    void sendCheck(long index) {
        Half half = Objects.requireNonNull(halves.get(index));
        MessageWriter writer =
                new MessageWriter()
                        .topic(half.queue.topic())
                        .queueId(half.queue.queueId())
                        .offsets(index, LOG_OFFSET + index)
                        .born(1, broker.host)
                        .stored(2, broker.host)
                        .body(ByteBuffer.wrap(half.body.getBytes(StandardCharsets.UTF_8)))
                        .properties(MessageProperties.ofMap(half.properties));
        byte[] message = new byte[writer.size()];
        writer.write(ByteBuffer.wrap(message));
        for (RemotingChannel channel : broker.connected) {
            channel.sendOneWay(
                    RemotingCommand.request(RequestCode.CHECK_TRANSACTION_STATE)
                            .add("tranStateTableOffset", index)
                            .add("commitLogOffset", LOG_OFFSET + index)
                            .add("bname", broker.name)
                            .withBody(message));
        }
    }
}
