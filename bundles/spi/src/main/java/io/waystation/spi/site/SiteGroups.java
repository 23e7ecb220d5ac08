package io.waystation.spi.site;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/** The replicas on this node, as a link sees them. An OSGi service of the broker. */
@ProviderType
public interface SiteGroups {
    /**
     * Returns the current replicas. A replica is represented by the same object until it is
     * removed.
     */
    List<SiteGroup> list();
}
