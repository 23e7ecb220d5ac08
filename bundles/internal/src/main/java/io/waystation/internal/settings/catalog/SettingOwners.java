package io.waystation.internal.settings.catalog;

import static io.waystation.internal.settings.Owner.DATA;
import static io.waystation.internal.settings.Owner.INSTALLATION;
import static io.waystation.internal.settings.Owner.NODE;
import static io.waystation.internal.settings.Owner.SITE;

import io.waystation.internal.settings.Owner;
import io.waystation.spi.settings.Setting;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Declares the owner of each setting. If a client could notice that another node has become master,
 * the owner is not the node.
 */
final class SettingOwners {
    private static final Map<String, Owner> BY_KEY = new HashMap<>();

    static {
        declare(DATA, MessagingSettings.ALL);
        declare(DATA, RetentionSettings.ALL);
        declare(INSTALLATION, DrSettings.ALL);
        declare(SITE, BrokerGroupSettings.ALL);
        declare(SITE, ClusterSettings.ALL);
        declare(SITE, ReplicationSettings.ALL);
        declare(NODE, AdvertisedPortSettings.ALL);
        declare(NODE, DataProtectionSettings.ALL);
        declare(NODE, ExternalSettings.ALL);
        declare(NODE, HttpSettings.ALL);
        declare(NODE, NodeSettings.ALL);
        declare(NODE, ProtocolSettings.ALL);
        declare(NODE, StorageSettings.ALL);
        declare(NODE, TlsSettings.ALL);

        override(INSTALLATION, "cluster.name", "tls.mode");
        override(SITE, "zone.networks", "store.flush", "store.flush.intervalMs");
        override(SITE, "dr.site", "dr.nodes", "dr.witness", "dr.bandwidth.bytesPerSecond");
        override(NODE, "nameserver.port", "hazelcast.port", "transport.port", "controller.port");
        override(NODE, "broker.port", "broker.quarantine.bytesMax");
        override(NODE, "dr.port", "dr.tls.keystore", "dr.tls.passwordFile");
    }

    private SettingOwners() {}

    static Owner of(String key) {
        Owner owner = BY_KEY.get(key);
        if (owner == null) {
            throw new IllegalArgumentException("No owner is declared for the setting " + key);
        }
        return owner;
    }

    private static void declare(Owner owner, List<Setting> settings) {
        settings.forEach(setting -> BY_KEY.put(setting.key(), owner));
    }

    private static void override(Owner owner, String... keys) {
        for (String key : keys) {
            BY_KEY.replace(key, of(key), owner);
        }
    }
}
