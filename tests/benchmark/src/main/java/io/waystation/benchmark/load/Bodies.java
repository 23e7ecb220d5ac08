package io.waystation.benchmark.load;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** JSON message bodies that compress about as well as real ones. Thread-safe. */
public final class Bodies {
    /** It far exceeds a compression window, so repetition does not help a DR link. */
    private static final int TOTAL_BYTES = 8 << 20;

    private static final int TRANSACTION_BYTES = 1_000 << 10;

    public static final Bodies ONE_KIB = new Bodies(SendLoad.BODY_BYTES);

    private final int bytes;
    private final List<byte[]> bodies;

    public Bodies(int bytes) {
        this.bytes = bytes;
        Random random = new Random(1);
        bodies = Stream.generate(() -> body(random, bytes)).limit(countIn(TOTAL_BYTES)).toList();
    }

    /** Returns a random body, which the caller must not change. */
    public byte[] next() {
        return bodies.get(ThreadLocalRandom.current().nextInt(bodies.size()));
    }

    /** Returns how many bodies fill some bytes, counting each as at least 1 KiB. */
    private int countIn(int totalBytes) {
        return Math.ceilDiv(totalBytes, Math.max(bytes, SendLoad.BODY_BYTES));
    }

    /** Returns the size of the transactions that fill and empty a queue between turns. */
    public int transactionSize() {
        return countIn(TRANSACTION_BYTES);
    }

    /** Returns the most messages that a queue may hold. */
    public int backlogMax() {
        return countIn(Workload.BACKLOG_MAX * SendLoad.BODY_BYTES);
    }

    private static byte[] body(Random random, int bytes) {
        StringBuilder text = new StringBuilder();
        while (text.length() < bytes) {
            text.append("{\"order\":\"").append(Long.toHexString(random.nextLong()));
            text.append("\",\"quantity\":").append(random.nextInt(1_000));
            text.append(",\"status\":\"accepted\"},");
        }
        return text.substring(0, bytes).getBytes(StandardCharsets.US_ASCII);
    }
}
