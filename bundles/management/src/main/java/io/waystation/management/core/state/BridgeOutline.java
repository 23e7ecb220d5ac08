package io.waystation.management.core.state;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What the core reads of a bridge of the plugin {@code migration-jms}. A cluster that lacks a
 * bridge may lack the plugin too. Immutable.
 */
public record BridgeOutline(
        String name,
        String broker,
        String direction,
        String kind,
        String destination,
        String remoteDestination,
        boolean paused) {
    /** The name under which two sites exchange their bridges. */
    public static final String SECTION = "BRIDGES";

    private static final StoredDocument<Stored> STORED =
            new StoredDocument<>(DocumentType.BRIDGES, Stored.class);
    private static final Pattern STATE_QUEUE = Pattern.compile("waystation\\.([\\w-]+)\\.state");

    record Stored(List<BridgeOutline> bridges) {}

    /** Returns the bridges of this site; none while this node cannot decrypt them. */
    public static List<BridgeOutline> allIn(KeyValues documents) {
        return STORED.read(documents).map(Stored::bridges).orElse(List.of());
    }

    /** Returns whether this site has begun to merge its bridges with those of the other site. */
    public static boolean areMirrored(KeyValues documents) {
        return documents.values().containsKey(DocumentType.KEY_VERSIONS.key() + SECTION);
    }

    /** Returns the name of the bridge that keeps its state in a queue. */
    public static Optional<String> ownerOf(String queue) {
        Matcher matcher = STATE_QUEUE.matcher(queue);
        return matcher.matches() ? Optional.of(matcher.group(1)) : Optional.empty();
    }
}
