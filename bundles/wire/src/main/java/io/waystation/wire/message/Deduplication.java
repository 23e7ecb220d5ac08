package io.waystation.wire.message;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/** The names and limits by which producers and operators have repeated sends stored once. */
public final class Deduplication {
    /** The user property whose value identifies a send within its topic or JMS destination. */
    public static final String KEY = "DEDUPLICATION_KEY";

    /** Artemis's name for {@link #KEY}. It applies if a message lacks that property. */
    public static final String ARTEMIS_KEY = "_AMQ_DUPL_ID";

    /** The topic attribute with the duplicate window in seconds; 0 turns it off. */
    public static final String WINDOW_ATTRIBUTE = "duplicate.window.seconds";

    /** The longest duplicate window: eight hours. */
    public static final int WINDOW_SECONDS_MAX = 8 * 3_600;

    /** The time within which a topic without a window stores equal sends with an own key once. */
    public static final int OWN_KEY_SECONDS = 300;

    /** The producer group of an operator's resends and restores, which are never duplicates. */
    public static final String EXEMPT_GROUP = "waystation-console";

    private Deduplication() {}

    /** Returns the deduplication key among a message's properties, or null if it has none. */
    public static @Nullable String keyOf(Map<String, ? extends @Nullable Object> properties) {
        Object key = properties.get(properties.containsKey(KEY) ? KEY : ARTEMIS_KEY);
        return key == null || key.toString().isEmpty() ? null : key.toString();
    }
}
