package io.waystation.gateway.session;

import io.waystation.spi.protocol.topic.TopicMessage;
import io.waystation.spi.protocol.topic.TopicMessage.Compression;
import io.waystation.wire.message.PropertiesWriter;
import io.waystation.wire.message.PropertyName;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.message.SysFlag;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Converts between the SPI's messages and the properties and flags of stored ones. Stateless. */
final class Messages {
    private static final String TRACE_CONTEXT = "TRACE_CONTEXT";
    static final String START_DELIVER_TIME = "__STARTDELIVERTIME";
    private static final int LZ4 = 0x100;
    private static final int ZSTD = 0x200;
    private static final int ZLIB = 0x300;

    /** The protocol's properties that RocketMQ lets applications set. */
    private static final Set<String> SETTABLE =
            Set.of(
                    PropertyName.CHECK_IMMUNITY_SECONDS,
                    PropertyName.TRANSACTION_CHECK_TIMES,
                    PropertyName.TRANSACTION_ID,
                    PropertyName.SHARDING_KEY,
                    PropertyName.INNER_NUM);

    private Messages() {}

    /** Validates and encodes a message's properties. */
    static PropertiesWriter properties(TopicMessage message) {
        if (message.id().isEmpty() || message.id().contains(" ")) {
            throw Failures.invalid("a message needs an id without spaces");
        }

        PropertiesWriter writer = new PropertiesWriter();
        message.properties()
                .forEach((name, value) -> {
                    if (PropertyName.isReserved(name) && !SETTABLE.contains(name)) {
                        throw Failures.invalid("the property name " + name + " is reserved");
                    }
                    put(writer, name, value);
                });
        putIfSet(writer, PropertyName.UNIQ_KEY, message.id());
        putIfSet(writer, PropertyName.TAGS, message.tag());
        putIfSet(writer, PropertyName.KEYS, String.join(" ", message.keys()));
        putIfSet(writer, PropertyName.SHARDING_KEY, message.messageGroup());
        putIfSet(writer, TRACE_CONTEXT, message.traceContext());
        putIfSet(
                writer,
                PropertyName.TIMER_DELIVER_MS,
                message.deliverAtMs() == 0 ? "" : Long.toString(message.deliverAtMs()));
        if (writer.length() > Short.MAX_VALUE) {
            throw Failures.invalid("the properties have more than " + Short.MAX_VALUE + " bytes");
        }
        return writer;
    }

    private static void putIfSet(PropertiesWriter writer, String name, String value) {
        if (!value.isEmpty()) {
            put(writer, name, value);
        }
    }

    private static void put(PropertiesWriter writer, String name, String value) {
        if (name.isEmpty() || hasSeparator(name) || hasSeparator(value)) {
            throw Failures.invalid(
                    "a property needs a name, and must not contain U+0001 or U+0002");
        }
        writer.append(name, value);
    }

    private static boolean hasSeparator(String text) {
        return text.indexOf(1) >= 0 || text.indexOf(2) >= 0;
    }

    private static boolean isHidden(String name) {
        return (PropertyName.isReserved(name) && !name.equals(PropertyName.CHECK_IMMUNITY_SECONDS))
                || name.equals(TRACE_CONTEXT)
                || name.equals(START_DELIVER_TIME);
    }

    static int systemFlag(Compression compression) {
        return switch (compression) {
            case NONE -> 0;
            case ZLIB -> SysFlag.COMPRESSED | ZLIB;
            case LZ4 -> SysFlag.COMPRESSED | LZ4;
            case ZSTD -> SysFlag.COMPRESSED | ZSTD;
        };
    }

    private static Compression compression(int systemFlag) {
        if ((systemFlag & SysFlag.COMPRESSED) == 0) {
            return Compression.NONE;
        }
        return switch (systemFlag & SysFlag.COMPRESSION_MASK) {
            case LZ4 -> Compression.LZ4;
            case ZSTD -> Compression.ZSTD;
            default -> Compression.ZLIB;
        };
    }

    /** Returns a stored message, whose body it shares, as its producer created it. */
    static TopicMessage decode(String topic, StoredMessage stored, Map<String, String> all) {
        Map<String, String> own = new LinkedHashMap<>(all);
        own.keySet().removeIf(Messages::isHidden);
        String id = all.get(PropertyName.UNIQ_KEY);
        String keys = all.getOrDefault(PropertyName.KEYS, "");
        return new TopicMessage(
                topic,
                id == null
                        ? all.getOrDefault(PropertyName.ORIGIN_MESSAGE_ID, stored.offsetMessageId())
                        : id,
                stored.body(),
                compression(stored.sysFlag()),
                all.getOrDefault(PropertyName.TAGS, ""),
                keys.isEmpty()
                        ? List.of()
                        : Stream.of(keys.split(" ", 0)).filter(key -> !key.isEmpty()).toList(),
                all.getOrDefault(PropertyName.SHARDING_KEY, ""),
                timeMs(
                        all.getOrDefault(
                                PropertyName.TIMER_DELIVER_MS, all.get(START_DELIVER_TIME))),
                stored.bornTimestamp(),
                all.getOrDefault(TRACE_CONTEXT, ""),
                own);
    }

    private static long timeMs(@Nullable String text) {
        try {
            return text == null ? 0 : Long.parseLong(text.strip());
        } catch (NumberFormatException e) {
            // A broker does not read this property if another one sets the delay.
            return 0;
        }
    }

    static String bornHost(StoredMessage stored) {
        return stored.bornHost().toSocketAddress().getAddress().getHostAddress();
    }
}
