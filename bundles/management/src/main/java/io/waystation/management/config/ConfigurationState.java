package io.waystation.management.config;

import java.util.List;
import java.util.Map;

/**
 * What is wanted of the cluster, and what is.
 *
 * @param revision of the configuration document; 0 before the first
 * @param entries one for each value that the document can have, by key
 */
public record ConfigurationState(long revision, List<Entry> entries) {

    public ConfigurationState {
        entries = List.copyOf(entries);
    }

    /**
     * A value of the document.
     *
     * @param desired empty: the document says nothing, and each node goes by its own settings
     * @param actual what it is on each node that has a say in it, by node; empty text: the node is
     *     not heard of now
     * @param legal which values there may be, for people
     * @param description a sentence for people
     */
    public record Entry(
            String key,
            String desired,
            Map<String, String> actual,
            String legal,
            String description) {}
}
