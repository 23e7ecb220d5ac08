package io.waystation.simulation;

import io.waystation.simulation.replication.OtherMaster;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.EntryKind;
import io.waystation.spi.log.MessageEntry;
import io.waystation.wire.message.StoredMessage;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Simulates a master on another node, which appends new messages to non-empty queues. */
final class SimulatedOtherMaster implements OtherMaster {
    private static final int MESSAGES_MAX = 3;
    private static final int STORE_TIME_STEP_MS_MAX = 5;

    private final Oracle oracle;
    private final RandomGenerator random;
    private final BatchBuilder builder = new BatchBuilder(1 << 16);
    private long lastNumber;

    SimulatedOtherMaster(Oracle oracle, RandomGenerator random) {
        this.oracle = oracle;
        this.random = random;
    }

    @Override
    public @Nullable BatchRecord write(long position) {
        List<CommittedMessage> samples = oracle.messages();
        if (samples.isEmpty()) {
            return null;
        }
        builder.begin(position, oracle.lastStoreTimeMs() + random.nextInt(STORE_TIME_STEP_MS_MAX));
        Map<Long, Long> next = new HashMap<>();
        for (int left = 1 + random.nextInt(MESSAGES_MAX); left > 0; left--) {
            CommittedMessage sample = samples.get(random.nextInt(samples.size()));
            long offset = next.getOrDefault(sample.queue(), oracle.nextOffset(sample.queue()));
            put(sample, offset);
            next.put(sample.queue(), offset + 1);
        }
        return builder.finish();
    }

    private void put(CommittedMessage sample, long offset) {
        ByteBuffer message = ByteBuffer.allocate(sample.bytes().remaining());
        message.put(sample.bytes().duplicate()).flip();
        int bodyAt = message.limit() - distanceOfBodyFromEnd(sample.view());
        message.putLong(bodyAt, --lastNumber);
        long position = builder.nextPosition();
        ByteBuffer out =
                builder.beginEntry(
                        EntryKind.MESSAGE,
                        MessageEntry.VERSION,
                        MessageEntry.prefixLength(0) + message.limit());
        StoredMessage.stamp(message, 0, offset, position, builder.storeTimeMs());
        MessageEntry.putPrefix(out, sample.queue(), offset, 0, new long[0], 0);
        out.put(message);
        builder.endEntry();
    }

    /**
     * Returns the distance from the start of the body to the end of the message. The body is
     * followed by the length-prefixed topic and properties.
     */
    private static int distanceOfBodyFromEnd(StoredMessage message) {
        return message.bodyLength()
                + Byte.BYTES
                + message.topicBytes().length
                + Short.BYTES
                + message.propertiesBytes().remaining();
    }
}
