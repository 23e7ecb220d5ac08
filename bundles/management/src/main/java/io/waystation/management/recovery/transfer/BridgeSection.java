package io.waystation.management.recovery.transfer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.core.merge.MergeRules;
import io.waystation.management.core.merge.SiteJson;
import io.waystation.management.core.state.BridgeOutline;
import io.waystation.management.core.state.StoredDocument;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Carries the definitions of the plugin {@code migration-jms} to the other site and through backups
 * (docs/design/plugins.md#backups-and-the-other-site). Each remote broker and each bridge is an
 * item, and keeps the fields that only the plugin knows. Methods throw a {@code
 * ManagementException} for a malformed document. Stateless.
 */
public final class BridgeSection implements MirroredSection, MergeRules {
    static final BridgeSection INSTANCE = new BridgeSection();

    private static final String KEY = DocumentType.BRIDGES.key();
    private static final StoredDocument<JsonNode> STORED =
            new StoredDocument<>(DocumentType.BRIDGES, JsonNode.class);

    // The document's lists. The key of an item is its list, a dot and its name.
    private static final String BROKERS = "brokers";
    private static final String BRIDGES = "bridges";

    private BridgeSection() {}

    @Override
    public String name() {
        return BridgeOutline.SECTION;
    }

    @Override
    public MergeRules rules() {
        return this;
    }

    @Override
    public Map<String, String> read(KeyValues shared) {
        return select(shared.values());
    }

    @Override
    public Map<String, String> select(Map<String, String> all) {
        String document = all.getOrDefault(KEY, "");
        return document.isEmpty() ? Map.of() : Map.of(KEY, document);
    }

    @Override
    public Map<String, String> items(Map<String, String> documents) {
        JsonNode document = SiteJson.read(documents.getOrDefault(KEY, "{}"), JsonNode.class);
        Map<String, String> items = new TreeMap<>();
        for (String list : List.of(BROKERS, BRIDGES)) {
            for (JsonNode item : document.path(list)) {
                items.put(list + "." + item.path("name").asText(), item.toString());
            }
        }
        return items;
    }

    @Override
    public Map<String, String> documents(Map<String, String> items) {
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.putArray(BROKERS);
        document.putArray(BRIDGES);
        new TreeMap<>(items)
                .forEach((key, item) ->
                        document.withArrayProperty(key.split("\\.", 2)[0])
                                .add(SiteJson.read(item, JsonNode.class)));
        return items.isEmpty() ? Map.of() : STORED.changes(document);
    }

    /** Handles a bridge that one site has created while the other deleted its remote broker. */
    @Override
    public Map<String, String> repair(Map<String, String> before, Map<String, String> merged) {
        Map<String, String> former = items(before);
        Map<String, String> items = items(merged);
        for (BridgeOutline bridge : BridgeOutline.allIn(new KeyValues(0, merged, List.of()))) {
            if (items.computeIfAbsent(BROKERS + "." + bridge.broker(), former::get) == null) {
                items.remove(BRIDGES + "." + bridge.name());
            }
        }
        return documents(items);
    }

    /** Returns whether the documents define a bridge. */
    public static boolean hasBridges(Map<String, String> documents) {
        return !BridgeOutline.allIn(new KeyValues(0, documents, List.of())).isEmpty();
    }

    /** Returns the document with all its bridges stopped; nothing if there is none. */
    public static Map<String, String> stopped(Map<String, String> documents) {
        return edit(documents, BRIDGES, bridge -> bridge.put("stopped", true));
    }

    /** Returns the document without anything that may hold a password. */
    static Map<String, String> withoutCredentials(Map<String, String> documents) {
        return edit(
                documents,
                BROKERS,
                broker -> broker.put("url", "").put("password", "").putObject("properties"));
    }

    private static Map<String, String> edit(
            Map<String, String> documents, String list, Consumer<ObjectNode> change) {
        return STORED.read(new KeyValues(0, documents, List.of()))
                .map(document -> {
                    document.path(list).forEach(item -> change.accept((ObjectNode) item));
                    return STORED.changes(document);
                })
                .orElse(Map.of());
    }

    /**
     * Returns the change that adds a backup's missing brokers and bridges, the latter stopped.
     * Those that the cluster has stay as they are. Idempotent.
     */
    static Map<String, String> restore(Map<String, String> saved, Map<String, String> current) {
        Map<String, String> items = INSTANCE.items(stopped(saved));
        if (items.isEmpty()) {
            return Map.of();
        }
        items.putAll(INSTANCE.items(current));
        return INSTANCE.documents(items);
    }
}
