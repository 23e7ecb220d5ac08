package io.waystation.internal.recovery;

import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Recovers the controller after a majority of its voting nodes is lost, by making one stopped node
 * the only voter. Methods block on disk I/O. The caller must hold the lock of the data directory.
 *
 * <p>Both methods fail with a {@link io.waystation.spi.WaystationException} ({@code ERROR}) if the
 * node has no usable controller state.
 */
@ProviderType
public interface QuorumRecovery {
    /**
     * The name of a marker file in a replica's directory. The file contains the index of the
     * replica's last frame. If the log still ends at that index, the broker treats the whole log as
     * committed.
     */
    String COMMIT_MARKER = "recovered-commit";

    /** Returns what {@link #recover} would do, and changes no data. */
    Plan preview(Request request) throws IOException;

    /**
     * Performs the recovery by rewriting the node's data. If the call is interrupted, the node must
     * not start until a second call has succeeded.
     */
    Plan recover(Request request) throws IOException;

    /**
     * The parameters of a recovery on the surviving node.
     *
     * @param lost the nodes whose replicas are lost; null means all voters except this node
     * @param settings the node's settings, by key
     * @param timeMs the wall-clock time of the recovery; if there are two recoveries, the later one
     *     takes precedence
     */
    record Request(
            NodeId self,
            Path data,
            GroupStoreProvider stores,
            @Nullable Set<NodeId> lost,
            Map<String, Object> settings,
            long timeMs) {}

    /**
     * The outcome of a recovery, including the data that may be lost.
     *
     * @param notes cluster-wide remarks for the operator
     */
    record Plan(Set<NodeId> lost, List<GroupPlan> groups, List<String> notes) {}

    /**
     * The outcome of a recovery for one broker group.
     *
     * @param survivors the members whose replicas remain, and with which the group continues
     * @param loss a description of the possible data loss, for the operator
     */
    record GroupPlan(GroupName group, String strategy, Set<NodeId> survivors, String loss) {}
}
