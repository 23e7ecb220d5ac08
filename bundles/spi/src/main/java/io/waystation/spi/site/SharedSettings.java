package io.waystation.spi.site;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;

/** The users and settings that both sites share. An OSGi service of every node; methods block. */
@ProviderType
public interface SharedSettings {
    /**
     * Values that are replaced together. They contain secrets.
     *
     * @param version grows with each change at either site; 0 before the first exchange
     */
    record Section(String name, long version, Map<String, String> values) {
        @Override
        public String toString() {
            return name + " in version " + version;
        }
    }

    /** Returns this site's sections. */
    List<Section> export();

    /**
     * Gives local changes a new version, and adopts the other site's newer sections. One node of
     * each site calls it periodically.
     *
     * @param remote empty while the other site is unreachable
     * @param isPrimary whether this site's values win the first exchange
     */
    void merge(List<Section> remote, boolean isPrimary);
}
