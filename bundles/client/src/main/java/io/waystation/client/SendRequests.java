package io.waystation.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.BatchBody;
import io.waystation.wire.message.Names;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * The requests of sends. Each is for the master alone: one that came to it by a detour could be
 * stored after the next. Stateless.
 */
final class SendRequests {

    /** Five numbers and a length before the parts of a message in a batch. */
    static final int BATCH_ENTRY_BYTES = 22;

    private static final int DEFAULT_TOPIC_QUEUES = 4;

    /** What a system flag says of body and tags; the rest is the broker's. */
    private static final int OF_THE_BODY =
            SysFlag.COMPRESSED | SysFlag.COMPRESSION_MASK | SysFlag.MULTI_TAGS;

    private SendRequests() {}

    /** The request that sends these to that queue: one alone, or several as a batch. */
    static RemotingCommand of(String group, MessageQueue queue, List<PendingSend> sends) {
        PendingSend first = sends.get(0);
        if (sends.size() == 1) {
            int sysFlag = first.message.isHalf() ? SysFlag.TRANSACTION_PREPARED : 0;
            return head(RequestCode.SEND_MESSAGE_V2, group, queue, first.bornAtMs)
                    .add("f", sysFlag | first.message.compression())
                    .add("h", 0)
                    .add("i", first.properties)
                    .withBody(copy(first.message.bodyInPlace()));
        }
        return head(RequestCode.SEND_BATCH_MESSAGE, group, queue, first.bornAtMs)
                .add("f", 0)
                .add("h", 0)
                .add("m", true)
                .withBody(batch(sends));
    }

    /** The request that has a message stored once more, its body as it is, compressed or not. */
    static RemotingCommand again(
            String group, MessageQueue queue, StoredMessage message, ByteBuffer properties) {
        int retries = queue.topic().equals(message.topic()) ? message.reconsumeTimes() : 0;
        return head(RequestCode.SEND_MESSAGE_V2, group, queue, message.bornTimestamp())
                .add("f", message.sysFlag() & OF_THE_BODY)
                .add("h", message.flag())
                .add("i", properties)
                .add("j", retries)
                // As the limit too, so that a retry does not become a dead letter.
                .add("l", retries)
                .withBody(copy(message.body()));
    }

    private static RemotingCommand head(int code, String group, MessageQueue queue, long bornAtMs) {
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
