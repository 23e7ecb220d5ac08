package io.waystation.management.recovery.transfer;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SharedSettings;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Deletes the versions of the shared settings when their pairing ends. They would otherwise make
 * the changes of a former mirror look newer than the primary's values. Thread-safe; blocks.
 */
public record PairingScope(KeyValueCache store, SiteConfigurations sites, SiteSettings settings)
        implements SharedSettings {
    /** The entry that names the pairing to which the stored versions belong. */
    private static final String OWNER = DocumentType.PAIRING.key();

    private static final String VERSIONS = DocumentType.SECTION_STAMP.key();

    @Override
    public List<Section> export() {
        enterForLink();
        return settings.export();
    }

    @Override
    public void merge(List<Section> remote, boolean isPrimary) {
        enterForLink();
        settings.merge(remote, isPrimary);
    }

    private void enterForLink() {
        try {
            enter();
        } catch (ManagementException e) {
            throw SiteSettings.forLink(e);
        }
    }

    /**
     * Deletes the versions of any other pairing than the current one. Call it periodically, because
     * pairings by settings files have no id that tells them apart.
     *
     * @throws ManagementException FAILED without a controller leader or the key of the secrets
     */
    public void enter() {
        if (store.view().isLocked()) {
            throw new ManagementException(Reason.FAILED, SecretCipher.LOCKED);
        }
        if (!name(sites.current()).equals(store.current().values().get(OWNER))) {
            store.change(shared -> changes(shared, latestConfiguration()));
        }
    }

    /** Asks the controller, because this node's copy may be older than the store. */
    private SiteConfiguration latestConfiguration() {
        try {
            return sites.refresh();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, Text.of(e), e);
        }
    }

    private Map<String, String> changes(KeyValues shared, SiteConfiguration site) {
        String owner = shared.values().get(OWNER);
        // An unused store stays so, because consoles import their accounts only into such a store.
        if (!site.isKnown() || name(site).equals(owner) || shared.revision() == 0) {
            return Map.of();
        }
        Map<String, String> changes = new TreeMap<>(Map.of(OWNER, name(site)));
        // A paired site without the entry was upgraded or rebuilt, and its pairing continues.
        if (owner != null || !site.isPaired()) {
            shared.withPrefix(VERSIONS).keySet().forEach(key -> changes.put(key, ""));
            if (site.isPaired() && hasCreatedToken(site)) {
                changes.putAll(settings.claims());
            }
        }
        return changes;
    }

    private static boolean hasCreatedToken(SiteConfiguration site) {
        return !site.pairingId().isEmpty() && site.primary().equals(site.site());
    }

    private static String name(SiteConfiguration site) {
        return site.isPaired() ? "paired:" + site.pairingId() : "unpaired";
    }
}
