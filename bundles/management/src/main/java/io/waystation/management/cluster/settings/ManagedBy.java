package io.waystation.management.cluster.settings;

import io.waystation.internal.site.SiteConfiguration;

import java.util.Set;

/**
 * Where a setting is changed. Other nodes or stored data depend on some settings, so that writing a
 * new value and restarting would cut the node off. Those have a procedure of their own.
 */
public enum ManagedBy {
    /** The generated form. */
    FORM(""),
    SETUP("use the setup wizard"),
    NODES("use Cluster > Nodes, or 'waystation node' and 'waystation voter'"),
    BROKER_GROUPS("use Cluster > Broker groups, or 'waystation broker-group'"),
    GROUP_SETTINGS("change the option of each broker group with 'waystation config set'"),
    ZONES("use Cluster > Zones"),
    TLS("use Security > TLS, or 'waystation tls mode'"),
    SITES("it belongs to the link between sites; see the Sites page, or 'waystation dr'"),
    /** Only the settings file, while the node is stopped. */
    FILE("other nodes or stored data depend on it; stop the node and edit its settings file");

    private static final Set<String> SEEDS =
            Set.of("cluster.nodes", "controller.voters", "nameserver.list", "hazelcast.list");

    /** The addresses that the other nodes of a cluster have stored. */
    private static final Set<String> ADDRESSES =
            Set.of(
                    "bind.address",
                    "advertised.address",
                    "nameserver.port",
                    "hazelcast.port",
                    "transport.port",
                    "nameserver.advertisedPort",
                    "broker.advertisedPort",
                    "hazelcast.advertisedPort",
                    "transport.advertisedPort");

    private final String remedy;

    ManagedBy(String remedy) {
        this.remedy = remedy;
    }

    /**
     * Returns where a node setting is changed.
     *
     * @param isLinked whether the node belongs to a paired site or is its witness
     */
    static ManagedBy of(String key, boolean isStandalone, boolean isLinked) {
        if (belongsToSite(key)) {
            return SITES;
        }
        if (SEEDS.contains(key)) {
            return isStandalone ? SETUP : NODES;
        }
        if (ADDRESSES.contains(key)) {
            return isStandalone && !isLinked ? FORM : FILE;
        }
        return switch (key) {
            case "node.id", "cluster.secret" -> isStandalone ? SETUP : FILE;
            case "node.zone" -> isStandalone ? SETUP : NODES;
            case "node.generation" -> NODES;
            case "node.roles" -> isStandalone ? FILE : NODES;
            case "cluster.name", "broker.group" -> FILE;
            case "broker.groups" -> isStandalone ? SETUP : BROKER_GROUPS;
            case "broker.port" -> isStandalone ? FORM : BROKER_GROUPS;
            case "broker.strategy" -> isStandalone ? SETUP : GROUP_SETTINGS;
            case "zone.networks" -> isStandalone ? FORM : ZONES;
            case "tls.mode" -> TLS;
            case "dr.port" -> isLinked ? SITES : FORM;
            default -> FORM;
        };
    }

    /** Returns whether the site stores the value, so that the one in a node's file may be stale. */
    static boolean belongsToSite(String key) {
        return SiteConfiguration.KEYS.contains(key) || key.startsWith("dr.tls.");
    }

    /** Returns whether the value in the file is the one in force, and not just an initial one. */
    boolean isInFile() {
        return this == FORM || this == FILE || this == SETUP;
    }

    String refusal(String key) {
        return key + " cannot be changed here: " + remedy;
    }
}
