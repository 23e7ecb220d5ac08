package io.waystation.internal.site;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;

/** The users and settings that both sites share. An OSGi service of every node; methods block. */
@ProviderType
public interface SharedSettings {
    /**
     * A set of settings, which the link carries without interpreting it. The values contain
     * secrets.
     *
     * @param version changes with the values, so that an unchanged section need not be sent again
     */
    record Section(String name, long version, Map<String, String> values) {
        @Override
        public String toString() {
            return name + " in version " + version;
        }
    }

    /** Returns this site's copy of the shared settings, as a list of sections. */
    List<Section> export();

    /**
     * Merges the other site's shared settings into this site's. One node of each site calls this
     * periodically.
     *
     * @param remote the other site's sections; empty while that site is unreachable
     * @param isPrimary whether this site's values take precedence when the sites first exchange
     *     settings
     */
    void merge(List<Section> remote, boolean isPrimary);
}
