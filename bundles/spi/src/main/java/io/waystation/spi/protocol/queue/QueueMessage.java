package io.waystation.spi.protocol.queue;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/**
 * A message. Times are milliseconds since 1970. The body may have {@link #BODY_BYTES_MAX} bytes,
 * and the rest 256 KiB. Immutable.
 */
public final class QueueMessage {
    /**
     * The largest body that a plugin can send or receive. A larger one is dead-lettered instead of
     * delivered.
     */
    public static final int BODY_BYTES_MAX = 48 << 20;

    private final QueueAddress destination;
    private final QueueAddress location;
    private final QueueBody body;
    private final @Nullable String id;
    private final long timestampMs;
    private final int priority;
    private final boolean isPersistent;
    private final long expirationMs;
    private final long deliveryTimeMs;
    private final @Nullable String correlationId;
    private final @Nullable QueueAddress replyTo;
    private final @Nullable String type;
    private final Map<String, @Nullable Object> properties;
    private final @Nullable Original original;
    private final boolean isSentBack;

    /**
     * The parts of a message that its other fields cannot express, so that a consumer of the same
     * protocol gets them unchanged.
     *
     * @param protocol the name of the protocol; plugins ignore the bytes of others
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Original(String protocol, byte[] bytes) {}

    private QueueMessage(Builder builder) {
        destination = builder.destination;
        location = builder.queue == null ? destination : builder.queue;
        body = builder.body;
        id = builder.id;
        timestampMs = builder.timestampMs;
        priority = builder.priority;
        isPersistent = builder.isPersistent;
        expirationMs = builder.expirationMs;
        deliveryTimeMs = builder.deliveryTimeMs;
        correlationId = builder.correlationId;
        replyTo = builder.replyTo;
        type = builder.type;
        properties = builder.properties;
        original = builder.original;
        isSentBack = builder.isSentBack;
    }

    /** Begins a message. */
    public static Builder to(QueueAddress destination, QueueBody body) {
        return new Builder(destination, body);
    }

    /** Returns the destination. */
    public QueueAddress destination() {
        return destination;
    }

    /**
     * Returns the queue or topic from which a message was received, or else its destination. The
     * two differ for a dead letter, and for a message that has followed a route.
     */
    public QueueAddress location() {
        return location;
    }

    /** Returns the body. */
    public QueueBody body() {
        return body;
    }

    /** Returns the message id, which by convention begins with {@code ID:}. */
    public @Nullable String id() {
        return id;
    }

    /** Returns the time of the send, or 0. */
    public long timestampMs() {
        return timestampMs;
    }

    /** Returns the priority from 0 to 9; 4 by default. */
    public int priority() {
        return priority;
    }

    /** Returns whether the delivery mode is persistent. Messages of both modes are stored. */
    public boolean isPersistent() {
        return isPersistent;
    }

    /** Returns the expiration time, or 0 for never. */
    public long expirationMs() {
        return expirationMs;
    }

    /** Returns the time before which the message is not delivered, or 0. */
    public long deliveryTimeMs() {
        return deliveryTimeMs;
    }

    /** Returns the correlation id. */
    public @Nullable String correlationId() {
        return correlationId;
    }

    /** Returns the destination for replies. */
    public @Nullable QueueAddress replyTo() {
        return replyTo;
    }

    /** Returns the application's name for the type of the message. */
    public @Nullable String type() {
        return type;
    }

    /** Returns the properties, whose values are {@linkplain QueueBody simple}. */
    public Map<String, @Nullable Object> properties() {
        return properties;
    }

    /** Returns what only the sender's protocol can express. */
    public @Nullable Original original() {
        return original;
    }

    /**
     * Returns whether the sender has received the message from the same destination. A duplicate
     * window then does not drop it.
     */
    public boolean isSentBack() {
        return isSentBack;
    }

    /** Collects the fields that the methods of {@link QueueMessage} describe. Not thread-safe. */
    public static final class Builder {
        private final QueueAddress destination;
        private final QueueBody body;
        private @Nullable QueueAddress queue;
        private @Nullable String id;
        private long timestampMs;
        private int priority = 4;
        private boolean isPersistent = true;
        private long expirationMs;
        private long deliveryTimeMs;
        private @Nullable String correlationId;
        private @Nullable QueueAddress replyTo;
        private @Nullable String type;
        private Map<String, @Nullable Object> properties = Map.of();
        private @Nullable Original original;
        private boolean isSentBack;

        private Builder(QueueAddress destination, QueueBody body) {
            this.destination = destination;
            this.body = body;
        }

        public Builder id(@Nullable String value) {
            id = value;
            return this;
        }

        public Builder timestampMs(long value) {
            timestampMs = value;
            return this;
        }

        public Builder priority(int value) {
            priority = value;
            return this;
        }

        public Builder persistent(boolean value) {
            isPersistent = value;
            return this;
        }

        public Builder expirationMs(long value) {
            expirationMs = value;
            return this;
        }

        public Builder deliveryTimeMs(long value) {
            deliveryTimeMs = value;
            return this;
        }

        public Builder correlationId(@Nullable String value) {
            correlationId = value;
            return this;
        }

        public Builder replyTo(@Nullable QueueAddress value) {
            replyTo = value;
            return this;
        }

        public Builder type(@Nullable String value) {
            type = value;
            return this;
        }

        public Builder properties(Map<String, @Nullable Object> value) {
            properties = value;
            return this;
        }

        public Builder original(@Nullable Original value) {
            original = value;
            return this;
        }

        /** Sets the {@linkplain QueueMessage#location location} of a received message. */
        public Builder queue(@Nullable QueueAddress value) {
            queue = value;
            return this;
        }

        public Builder sentBack(boolean value) {
            isSentBack = value;
            return this;
        }

        public QueueMessage build() {
            return new QueueMessage(this);
        }
    }
}
