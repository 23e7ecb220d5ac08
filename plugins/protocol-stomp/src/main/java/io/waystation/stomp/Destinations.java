package io.waystation.stomp;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;
import io.waystation.spi.protocol.queue.QueueConnection;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Converts ActiveMQ's destination names. A client chooses the names of its temporary destinations,
 * and other clients see them as remote ones.
 */
final class Destinations {
    private static final int TEMPORARIES_MAX = 10_000;
    private static final int NAME_CHARS_MAX = 255;

    /** A part of a list, if it has one of STOMP's prefixes. */
    private static final Pattern PREFIXED =
            Pattern.compile("(?<=^|,)\\s*+/(queue|topic|(?:remote-)?temp-(?:queue|topic))/([^,]*)");

    private final QueueConnection queues;
    private final Map<String, QueueAddress> ownByName = new HashMap<>();
    private final Map<QueueAddress, String> ownNames = new HashMap<>();
    private final List<CompletionStage<Void>> creations = new ArrayList<>();

    Destinations(QueueConnection queues) {
        this.queues = queues;
    }

    /** Reads a name. ActiveMQ takes one without a prefix for a queue too. */
    DestinationName parse(String written) {
        int end = written.contains("?") ? written.indexOf('?') : written.length();
        String parts =
                PREFIXED.matcher(written.substring(0, end))
                        .replaceAll(part -> Matcher.quoteReplacement(qualified(part)));
        return DestinationName.parse(parts + written.substring(end), Kind.QUEUE);
    }

    String format(QueueAddress address) {
        return ownNames.getOrDefault(address, prefixOf(address.kind()) + address.name());
    }

    /**
     * Completes when the temporary destinations that were first named since the last call exist.
     */
    CompletionStage<Void> takeCreations() {
        CompletionStage<Void> all = Client.DONE;
        for (CompletionStage<Void> creation : creations) {
            all = all.thenCompose(_ -> creation);
        }
        creations.clear();
        return all;
    }

    private String qualified(MatchResult part) {
        String prefix = part.group(1);
        if (!prefix.startsWith("temp-")) {
            return prefix.replace("remote-", "") + "://" + part.group(2);
        }
        Kind kind = prefix.equals("temp-queue") ? Kind.TEMPORARY_QUEUE : Kind.TEMPORARY_TOPIC;
        return DestinationName.format(own(part.group().strip(), kind));
    }

    private QueueAddress own(String name, Kind kind) {
        QueueAddress known = ownByName.get(name);
        if (known != null) {
            return known;
        } else if (ownByName.size() == TEMPORARIES_MAX || name.length() > NAME_CHARS_MAX) {
            throw new ProtocolException(
                    Reason.DESTINATION_INVALID,
                    "A connection may have "
                            + TEMPORARIES_MAX
                            + " temporary destinations, with names of up to "
                            + NAME_CHARS_MAX
                            + " characters");
        }
        QueueAddress address = new QueueAddress(kind, UUID.randomUUID().toString());
        creations.add(queues.create(address));
        ownByName.put(name, address);
        ownNames.put(address, name);
        return address;
    }

    private static String prefixOf(Kind kind) {
        return switch (kind) {
            case QUEUE -> "/queue/";
            case TOPIC -> "/topic/";
            case TEMPORARY_QUEUE -> "/remote-temp-queue/";
            case TEMPORARY_TOPIC -> "/remote-temp-topic/";
        };
    }
}
