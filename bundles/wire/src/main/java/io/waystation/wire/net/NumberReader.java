package io.waystation.wire.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import java.util.Arrays;

/**
 * The server's end of a {@link NumberSocket}. After each read it pauses until the numbers are
 * taken, so the taker's pace bounds both its memory and the wake-ups of the I/O thread.
 * Thread-safe.
 */
public final class NumberReader {
    private final Connection connection;
    private ByteBuf unread = Unpooled.buffer(0);
    private boolean isPaused;

    NumberReader(Connection connection) {
        this.connection = connection;
    }

    synchronized void add(ByteBuf bytes) {
        connection.flow().addRequestBytes(bytes.readableBytes());
        unread.writeBytes(bytes);
    }

    synchronized void pause() {
        isPaused = true;
        connection.pauseReading();
    }

    /** Returns the numbers that have arrived since the last call, also after the socket's end. */
    public synchronized long[] take() {
        long[] numbers = new long[unread.readableBytes() / Long.BYTES];
        if (numbers.length > 0) {
            Arrays.setAll(numbers, index -> unread.getLong(index * Long.BYTES));
            unread = Unpooled.buffer(0).writeBytes(unread.skipBytes(numbers.length * Long.BYTES));
            connection.flow().addRequestBytes(-(long) numbers.length * Long.BYTES);
        }
        if (isPaused) {
            isPaused = false;
            connection.resumeReading();
        }
        return numbers;
    }
}
