package io.waystation.management.cluster.plugin.rollout;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The shipped plugins that run only after an administrator has installed them
 * (docs/design/plugins.md#optional-plugins).
 */
public enum OptionalPlugin {
    MIGRATION_ROCKETMQ("migration-rocketmq", DocumentType.MIGRATION, "/migration"),
    MIGRATION_JMS("migration-jms", DocumentType.BRIDGES, "/bridge", "/activemq"),
    PROTOCOL_HTTP("protocol-http", null),
    PROTOCOL_OPENWIRE("protocol-openwire", null),
    PROTOCOL_AMQP("protocol-amqp", null),
    PROTOCOL_STOMP("protocol-stomp", null);

    /** The value of the document of a plugin that is installed. */
    public static final String INSTALLED = "installed";

    private static final String REMOVED = "removed";

    private final String symbolicName;

    /** The prefixes of the plugin's routes in the HTTP API. */
    @SuppressWarnings("ImmutableEnumChecker") // The list is unmodifiable.
    private final List<String> pathPrefixes;

    private final @Nullable DocumentType state;

    OptionalPlugin(String symbolicName, @Nullable DocumentType state, String... pathPrefixes) {
        this.symbolicName = symbolicName;
        this.pathPrefixes = List.of(pathPrefixes);
        this.state = state;
    }

    /** Returns the plugin with a symbolic name. */
    public static Optional<OptionalPlugin> named(String name) {
        return Stream.of(values()).filter(each -> each.symbolicName.equals(name)).findFirst();
    }

    /** Returns the plugin to which a path of the HTTP API belongs. */
    public static Optional<OptionalPlugin> serving(String path) {
        return Stream.of(values())
                .filter(each -> each.pathPrefixes.stream().anyMatch(path::startsWith))
                .findFirst();
    }

    public String symbolicName() {
        return symbolicName;
    }

    /**
     * Returns whether the nodes must run the plugin. Its state alone suffices, so that no work is
     * left without its plugin.
     *
     * @param stored the documents as they are stored, which includes those that cannot be decrypted
     */
    public boolean isInstalledIn(KeyValues stored) {
        return INSTALLED.equals(stored.values().get(key())) || hasStateIn(stored);
    }

    boolean isRemovedIn(KeyValues stored) {
        return REMOVED.equals(stored.values().get(key())) && !hasStateIn(stored);
    }

    boolean hasStateIn(KeyValues documents) {
        return state != null && documents.values().containsKey(state.key());
    }

    Map<String, String> installation() {
        return Map.of(key(), INSTALLED);
    }

    Map<String, String> removal() {
        return state == null ? Map.of(key(), REMOVED) : Map.of(key(), REMOVED, state.key(), "");
    }

    private String key() {
        return DocumentType.OPTIONAL_PLUGIN.key() + symbolicName;
    }

    public ManagementException notInstalled() {
        return Reason.NOT_FOUND.because(
                "PLUGIN_REQUIRED",
                "The plugin {0} is not installed. Install it with 'waystation plugin install {0}',"
                        + " or under Cluster > Plugins in the console",
                symbolicName);
    }

    public ManagementException notRunning(String node) {
        return Reason.FAILED.because(
                "PLUGIN_INACTIVE",
                "The plugin {0} is starting, stopped or has failed on node {1}; see 'waystation"
                        + " plugin list'",
                symbolicName,
                node);
    }
}
