package io.waystation.internal.site;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;

/**
 * Gives the disaster-recovery link access to the replicas on this node. An OSGi service of the
 * broker.
 */
@ProviderType
public interface SiteGroups {
    /**
     * Returns the replicas that this node currently hosts. A replica is represented by the same
     * object until it is removed.
     */
    List<SiteGroup> list();
}
