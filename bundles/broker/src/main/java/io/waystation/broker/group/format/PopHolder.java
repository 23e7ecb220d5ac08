package io.waystation.broker.group.format;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/**
 * The client for which a POP delivery is renewed. It can follow the other fields of an entry or
 * state row, as int64, int64 and int8.
 *
 * @param client identifies the client within its consumer group
 * @param response identifies the response that carried the message
 * @param isConfirmed whether that response is known to have arrived
 */
public record PopHolder(long client, long response, boolean isConfirmed) {
    static final int LENGTH = 2 * Long.BYTES + 1;

    public PopHolder confirmed() {
        return new PopHolder(client, response, true);
    }

    public boolean isSameResponse(@Nullable PopHolder other) {
        return other != null && client == other.client && response == other.response;
    }

    static void put(ByteBuffer out, @Nullable PopHolder holder) {
        if (holder != null) {
            out.putLong(holder.client)
                    .putLong(holder.response)
                    .put((byte) (holder.isConfirmed ? 1 : 0));
        }
    }

    /** Reads the holder at the end of an entry or row, or returns null if there is none. */
    public static @Nullable PopHolder read(ByteBuffer in) {
        return in.remaining() < LENGTH
                ? null
                : new PopHolder(in.getLong(), in.getLong(), in.get() != 0);
    }
}
