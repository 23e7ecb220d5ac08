package io.waystation.management.core.state;

import io.waystation.controller.Configuration;
import io.waystation.controller.KeyValues;

import java.util.Map;
import java.util.TreeMap;

/**
 * What a node keeps of the controller's state, so that it can serve without a leader. Immutable.
 *
 * @param documents the key-value store, with its secrets encrypted
 * @param networks the entries of the configuration document that assign client networks to zones
 * @param defaults the console settings that an upgrade has chosen, until the store has them
 */
public record MetadataImage(
        KeyValues documents, Map<String, String> networks, Map<String, String> defaults) {

    /** The image of a new node. */
    public static final MetadataImage EMPTY =
            new MetadataImage(KeyValues.EMPTY, Map.of(), Map.of());

    public MetadataImage with(KeyValues next) {
        return new MetadataImage(next, networks, defaults);
    }

    MetadataImage withNetworksOf(Configuration configuration) {
        Map<String, String> entries = new TreeMap<>();
        configuration
                .networks()
                .forEach((zone, list) ->
                        entries.put(
                                Configuration.networksKey(zone),
                                Configuration.networksValue(list)));
        return new MetadataImage(documents, entries, defaults);
    }

    /** Compares what is stored, which leaves out the ids of recent requests. */
    boolean isStoredAs(MetadataImage other) {
        return documents.revision() == other.documents.revision()
                && documents.values().equals(other.documents.values())
                && networks.equals(other.networks)
                && defaults.equals(other.defaults);
    }
}
