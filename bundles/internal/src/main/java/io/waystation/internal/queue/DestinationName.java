package io.waystation.internal.queue;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A name in ActiveMQ's syntax, such as {@code A,topic://B?consumer.exclusive=true}. What is not
 * implemented causes a {@link ProtocolException} that names it.
 *
 * @param parts the destinations that each get a copy of a sent message
 * @param options the options of a consumer, without their prefix. A producer may share its name
 */
public record DestinationName(List<QueueAddress> parts, Map<String, String> options) {
    private static final int PARTS_MAX = 100;
    private static final Pattern SPECIAL =
            Pattern.compile("ActiveMQ\\.(Advisory\\.|Statistics\\.|Scheduler\\.Management$)");

    /** Reads a name that is of the given kind, unless it begins with a prefix. */
    public static DestinationName parse(String text, Kind assumed) {
        return parse(qualify(text, assumed));
    }

    /** Reads the name of an address. Each part of a list may have a prefix of its own. */
    public static DestinationName parse(QueueAddress written) {
        String[] halves = written.name().split("\\?", 2);
        String[] names = halves[0].split(",", PARTS_MAX + 1);
        List<QueueAddress> parts = new ArrayList<>(names.length);
        for (String padded : names) {
            String name = padded.strip();
            QueueAddress part =
                    names.length == 1
                            ? new QueueAddress(written.kind(), name)
                            : qualify(name, written.kind());
            if (!name.isEmpty() && !parts.contains(part)) {
                parts.add(part);
            }
        }
        if (parts.isEmpty() || names.length > PARTS_MAX) {
            throw invalid("A destination must have 1 to " + PARTS_MAX + " names");
        }
        for (QueueAddress part : parts) {
            if (SPECIAL.matcher(part.name()).lookingAt()) {
                throw new ProtocolException(
                        Reason.UNSUPPORTED,
                        "The destination "
                                + part.name()
                                + " is not supported. The manual lists the advisory and management"
                                + " destinations that OpenWire clients can use");
            }
        }
        return new DestinationName(
                List.copyOf(parts), halves.length == 1 ? Map.of() : optionsOf(halves[1]));
    }

    /** Returns the one address of a consumer or a reply, which may list several of one kind. */
    public QueueAddress address() {
        Kind kind = parts.getFirst().kind();
        if (parts.size() > 1
                && parts.stream().anyMatch(part -> part.isTemporary() || part.kind() != kind)) {
            throw invalid(
                    "Invalid destination: only a producer can combine queues with topics or"
                            + " temporary destinations");
        }
        return new QueueAddress(
                kind, parts.stream().map(QueueAddress::name).collect(Collectors.joining(",")));
    }

    /** Refuses a retroactive consumer of a topic. A queue keeps its messages anyway. */
    public static void checkRetroactive(boolean isRetroactive, QueueAddress source) {
        if (isRetroactive
                && (source.kind() == Kind.TOPIC || source.kind() == Kind.TEMPORARY_TOPIC)) {
            throw new ProtocolException(
                    Reason.UNSUPPORTED,
                    "The option consumer.retroactive is not supported for a topic");
        }
    }

    /** Returns a name that needs no other sign of its kind. */
    public static String format(QueueAddress address) {
        return qualify(address.name(), Kind.QUEUE).equals(address)
                ? address.name()
                : prefixOf(address.kind()) + address.name();
    }

    public static String prefixOf(Kind kind) {
        return switch (kind) {
            case QUEUE -> "queue://";
            case TOPIC -> "topic://";
            case TEMPORARY_QUEUE -> "temp-queue://";
            case TEMPORARY_TOPIC -> "temp-topic://";
        };
    }

    private static QueueAddress qualify(String text, Kind assumed) {
        for (Kind kind : Kind.values()) {
            if (text.startsWith(prefixOf(kind))) {
                return new QueueAddress(kind, text.substring(prefixOf(kind).length()));
            }
        }
        return new QueueAddress(assumed, text);
    }

    private static Map<String, String> optionsOf(String query) {
        Map<String, String> options = new HashMap<>();
        for (String option : query.split("&", -1)) {
            String[] pair = option.split("=", 2);
            if (!option.isEmpty()) {
                String value = valueOf(pair[0], pair.length == 1 ? "" : pair[1]);
                options.put(pair[0].substring("consumer.".length()), value);
            }
        }
        return Map.copyOf(options);
    }

    private static String valueOf(String option, String encoded) {
        String values =
                switch (option) {
                    case "consumer.selector" -> "(?s)(?!.*%(?!\\p{XDigit}{2})).*";
                    case "consumer.priority" -> "\\d{1,2}|1[01]\\d|12[0-7]";
                    case "consumer.prefetchSize", "consumer.maximumPendingMessageLimit" ->
                            "\\d{1,9}";
                    case "consumer.exclusive",
                            "consumer.noLocal",
                            "consumer.retroactive",
                            "consumer.dispatchAsync" ->
                            "(?i)true|false";
                    default ->
                            throw new ProtocolException(
                                    Reason.UNSUPPORTED,
                                    "The destination option " + option + " is not supported");
                };
        if (!encoded.matches(values)) {
            throw invalid("The destination option " + option + " has an invalid value");
        }
        return URLDecoder.decode(encoded, StandardCharsets.UTF_8);
    }

    private static ProtocolException invalid(String message) {
        return new ProtocolException(Reason.DESTINATION_INVALID, message);
    }
}
