package io.waystation.internal.settings.catalog;

import io.waystation.internal.settings.Owner;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.Setting;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** All node and broker-group settings of the appliance. Immutable. */
public final class SettingsCatalog {

    /**
     * The sections of related settings, in the order in which they appear in the settings file and
     * the reference documentation.
     */
    public static final List<Section> SECTIONS =
            List.of(
                    new Section("Node", NodeSettings.ALL),
                    new Section("Cluster", ClusterSettings.ALL),
                    new Section("TLS", TlsSettings.ALL),
                    new Section("Console and HTTP API", HttpSettings.ALL),
                    new Section("Broker groups", BrokerGroupSettings.ALL),
                    new Section("External clients", ExternalSettings.ALL),
                    new Section("Advertised ports", AdvertisedPortSettings.ALL),
                    new Section("Topics and messages", MessagingSettings.ALL),
                    new Section("Protocol plugins", ProtocolSettings.ALL),
                    new Section("Replication", ReplicationSettings.ALL),
                    new Section("Retention", RetentionSettings.ALL),
                    new Section("Storage", StorageSettings.ALL),
                    new Section("Backup and scrub", DataProtectionSettings.ALL),
                    new Section("Disaster recovery", DrSettings.ALL));

    private static final Map<String, Setting> NODE_SETTINGS =
            of(Scope.NODE).stream()
                    .collect(Collectors.toUnmodifiableMap(Setting::key, setting -> setting));

    /** The settings of one feature. */
    public record Section(String title, List<Setting> settings) {

        /** Returns this section's settings that have the given scope. */
        public List<Setting> of(Scope scope) {
            return settings.stream().filter(setting -> setting.scope() == scope).toList();
        }
    }

    private SettingsCatalog() {}

    /** Returns the settings that have the given scope. */
    public static List<Setting> of(Scope scope) {
        return SECTIONS.stream().flatMap(section -> section.of(scope).stream()).toList();
    }

    /** Returns the node settings that have the given owner. */
    public static List<Setting> ownedBy(Owner owner) {
        return of(Scope.NODE).stream().filter(each -> ownerOf(each.key()) == owner).toList();
    }

    /**
     * Returns the owner of a node setting or a group option.
     *
     * @throws IllegalArgumentException if it is not declared
     */
    public static Owner ownerOf(String key) {
        return SettingOwners.of(key);
    }

    /** Looks up a node setting. */
    public static Optional<Setting> find(String key) {
        return Optional.ofNullable(NODE_SETTINGS.get(key));
    }

    /**
     * Returns a node setting.
     *
     * @throws IllegalArgumentException if it is not declared
     */
    public static Setting get(String key) {
        return find(key)
                .orElseThrow(() -> new IllegalArgumentException("Undeclared setting: " + key));
    }
}
