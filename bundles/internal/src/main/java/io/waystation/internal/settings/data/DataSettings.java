package io.waystation.internal.settings.data;

import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Connects a node's brokers with the settings files of both sites. A group's log decides which
 * values are in force; this service only proposes them. Thread-safe and non-blocking.
 */
@ProviderType
public interface DataSettings {

    /**
     * The values that a group starts with.
     *
     * @param values every data setting, by key
     * @param isComplete false while a node that may keep messages longer has not reported
     */
    record Seed(Map<String, DataSetting> values, boolean isComplete) {}

    /**
     * The settings of one replica, by key. Both maps are empty while the replica is closed.
     *
     * @param stored the committed values; empty if the log has none yet
     */
    record ReplicaSettings(Map<String, DataSetting> inForce, Map<String, DataSetting> stored) {}

    /**
     * Returns the values for a group whose log has none.
     *
     * @param members the group's nodes at this site, whether or not they have opened their replica
     * @param isNew whether the group is still unused, as opposed to written by an earlier release
     */
    Seed seed(GroupName group, List<NodeId> members, boolean isNew);

    /** Returns the latest known changes of a group's settings and options. Some may be outdated. */
    Map<String, DataSetting> changes(GroupName group);

    /** Returns whether the node has a controller, whose document sets the group options. */
    boolean hasGroupOptions();

    /** Sets the source of the replicas on this node, which is called on any thread. */
    void observe(Supplier<Map<GroupName, ReplicaSettings>> replicas);

    /** Returns a data setting's value in the cluster: the most recent one, if groups differ. */
    String valueInForce(String key);
}
