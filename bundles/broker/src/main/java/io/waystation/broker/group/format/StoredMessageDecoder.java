package io.waystation.broker.group.format;

import io.waystation.broker.group.format.PendingMessage.Content;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Decodes a message in its stored format, field by field. The system flag determines the length of
 * the host fields. An instance decodes one message, on one thread.
 */
public final class StoredMessageDecoder {
    private static final int LONG_TOPIC_MAGIC = 0xDAA320AB;
    static final char NAME_END = 1;
    static final char VALUE_END = 2;
    private static final int HOST_V4 = 8;
    private static final int HOST_V6 = 20;

    private final ByteBuffer in;

    StoredMessageDecoder(ByteBuffer message) {
        in = message;
    }

    /** Returns a property of a message in its stored format, or null if it has no such property. */
    public static @Nullable String property(ByteBuffer message, String name) {
        ByteBuffer properties =
                new StoredMessageDecoder(message.slice())
                        .content(0, new long[0])
                        .draft()
                        .properties();
        String all = VALUE_END + StandardCharsets.UTF_8.decode(properties).toString() + VALUE_END;
        String label = VALUE_END + name + NAME_END;
        int at = all.indexOf(label);
        return at < 0
                ? null
                : all.substring(at + label.length(), all.indexOf(VALUE_END, at + label.length()));
    }

    Content content(int tagsHash, long[] keys) {
        in.position(Integer.BYTES);
        boolean hasLongTopic = in.getInt() == LONG_TOPIC_MAGIC;
        int bodyCrc = in.getInt();
        int queueId = in.getInt();
        int flag = in.getInt();
        skip(2 * Long.BYTES);
        int systemFlag = in.getInt();
        long bornTimeMs = in.getLong();
        ByteBuffer bornHost =
                take((systemFlag & SystemFlags.BORN_HOST_IPV6) == 0 ? HOST_V4 : HOST_V6);
        long storeTimeMs = in.getLong();
        skip((systemFlag & SystemFlags.STORE_HOST_IPV6) == 0 ? HOST_V4 : HOST_V6);
        int reconsumeTimes = in.getInt();
        skip(Long.BYTES);
        ByteBuffer messageBody = take(in.getInt());
        ByteBuffer topic = take(hasLongTopic ? in.getShort() : in.get());
        // Ignore the properties length, because it overflowed in some retry messages that
        // earlier releases stored.
        skip(Short.BYTES);
        ByteBuffer properties = take(in.remaining());
        MessageDraft draft =
                new MessageDraft(messageBody, properties)
                        .checked(bodyCrc)
                        .flagged(flag, systemFlag)
                        .born(bornTimeMs, bornHost)
                        .reconsumed(reconsumeTimes)
                        .tagged(tagsHash)
                        .keyed(keys, keys.length)
                        .withCluster(true);
        return new Content(
                StandardCharsets.UTF_8.decode(topic).toString(),
                queueId,
                storeTimeMs,
                in.limit(),
                draft);
    }

    private void skip(int bytes) {
        in.position(in.position() + bytes);
    }

    private ByteBuffer take(int bytes) {
        ByteBuffer taken = in.slice(in.position(), bytes);
        skip(bytes);
        return taken;
    }
}
