package io.waystation.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.MessageProperties;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * Builds send requests. Each request is marked as master-only, so that a slave does not forward it
 * to the master. Forwarding could break message order, because a forwarded request could be stored
 * after a later one. Stateless.
 */
final class SendRequests {

    /** The framing overhead per message in a batch: five 4-byte fields and a 2-byte length. */
    static final int BATCH_ENTRY_BYTES = 22;

    private static final int DEFAULT_TOPIC_QUEUES = 4;

    /** The system flag bits that describe the body and tags. The broker sets the other bits. */
    private static final int PRODUCER_FLAGS =
            SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK | SysFlag.MULTI_TAGS;

    private SendRequests() {}

    /** Builds the request that sends one message, or several as a batch, to a queue. */
    static RemotingCommand of(String group, MessageQueue queue, List<PendingSend> sends) {
        PendingSend first = sends.get(0);
        if (sends.size() == 1) {
            int sysFlag = first.message.isHalf() ? SysFlag.TRANSACTION_PREPARED : 0;
            return header(RequestCode.SEND_MESSAGE_V2, group, queue, first.bornAtMs)
                    .add("f", sysFlag | first.message.compression())
                    .add("h", 0)
                    .add("i", first.properties)
                    .addIfPresent(
                            WaystationRequestCode.OWN_KEY_FIELD,
                            first.message.hasOwnKey() ? "true" : null)
                    .withBody(copy(first.message.bodyInPlace()));
        }
        return header(RequestCode.SEND_BATCH_MESSAGE, group, queue, first.bornAtMs)
                .add("f", 0)
                .add("h", 0)
                .add("m", true)
                .withBody(batch(sends));
    }

    /**
     * Builds the request that republishes a stored message with its body unchanged, even if it is
     * compressed.
     */
    static RemotingCommand republish(
            String group,
            MessageQueue queue,
            StoredMessage message,
            Map<String, String> properties) {
        int retries = queue.topic().equals(message.topic()) ? message.reconsumeTimes() : 0;
        return header(RequestCode.SEND_MESSAGE_V2, group, queue, message.bornTimestamp())
                .add("f", message.sysFlag() & PRODUCER_FLAGS)
                .add("h", message.flag())
                .add("i", changed(message.propertiesBytes(), properties))
                .add("j", retries)
                // Set the retry limit (field "l") to the retry count, so that the broker does not
                // dead-letter a message that is republished to a retry topic.
                .add("l", retries)
                .add(WaystationRequestCode.CHOSEN_QUEUE_FIELD, true)
                .withBody(copy(message.body()));
    }

    /**
     * Keeps the bytes of unchanged properties, because a broker accepts some that cannot be encoded
     * again, such as invalid UTF-8.
     */
    private static ByteBuffer changed(ByteBuffer block, Map<String, String> wanted) {
        Map<String, String> stored = MessageProperties.toMap(block);
        PropertiesWriter writer = new PropertiesWriter().load(block);
        for (String name : stored.keySet()) {
            if (!wanted.containsKey(name)) {
                writer.remove(name);
            }
        }
        wanted.forEach((name, value) -> {
            if (!value.equals(stored.get(name))) {
                writer.put(name, value);
            }
        });
        return writer.view();
    }

    private static RemotingCommand header(
            int code, String group, MessageQueue queue, long bornAtMs) {
        return RemotingCommand.request(code, Serialization.BINARY)
                .withRemark(SendRequestHeader.FOR_MASTER)
                .add("a", group)
                .add("b", queue.topic())
                .add("c", Names.AUTO_CREATE_TOPIC)
                .add("d", DEFAULT_TOPIC_QUEUES)
                .add("e", queue.queueId())
                .add("g", bornAtMs)
                .add("n", queue.brokerName());
    }

    private static ByteBuf copy(ByteBuffer body) {
        return PooledByteBufAllocator.DEFAULT.ioBuffer(body.remaining()).writeBytes(body);
    }

    private static ByteBuf batch(List<PendingSend> sends) {
        int length = 0;
        for (PendingSend send : sends) {
            length += send.wireBytes();
        }
        ByteBuf body = PooledByteBufAllocator.DEFAULT.ioBuffer(length, length);
        ByteBuffer out = body.nioBuffer(0, length);
        for (PendingSend send : sends) {
            BatchBody.append(out, 0, send.message.bodyInPlace(), send.properties);
        }
        return body.writerIndex(length);
    }
}
