package io.waystation.drill;

import io.waystation.drill.cluster.Awaiter;
import io.waystation.drill.cluster.ClusterException;
import io.waystation.drill.cluster.LocalCluster;
import io.waystation.drill.cluster.NodeDisk;

import java.nio.file.Path;
import java.util.List;

/**
 * Injects disk faults: kills nodes and modifies a node's data directory before they restart. Not
 * thread-safe.
 */
final class DiskFaults {
    /**
     * The search text that locates drill messages in a node's data files. It is the delimiter that
     * ends a message's label, followed by the first characters of the padding.
     */
    private static final String MESSAGE_TEXT = "|xxxxxxxx";

    private final LocalCluster cluster;
    private final Awaiter awaiter;

    DiskFaults(LocalCluster cluster, Awaiter awaiter) {
        this.cluster = cluster;
        this.awaiter = awaiter;
    }

    /**
     * Takes a snapshot of a data directory if the fault needs one, and returns whether a snapshot
     * was taken.
     */
    boolean prepare(Fault fault, String node) {
        if (fault != Fault.DISK_ROLLBACK && fault != Fault.DISK_COPY) {
            return false;
        }
        String source = source(fault, node);
        cluster.pause(source);
        try {
            disk(source).takeSnapshot();
        } finally {
            cluster.resume(source);
        }
        return true;
    }

    /** Kills the nodes that a fault affects. */
    void kill(Fault fault, String node) {
        if (fault == Fault.DISK_ROLLBACK) {
            // Kill all nodes, because a running replica would immediately bring the rolled-back
            // disk up to date.
            cluster.killAll();
        } else {
            cluster.kill(node);
        }
    }

    /** Applies a disk fault to the data directory of a node that has been killed. */
    void change(Fault fault, String node) {
        switch (fault) {
            case DISK_EMPTY -> disk(node).empty();
            case DISK_ROLLBACK, DISK_COPY ->
                    disk(node).replaceWithSnapshotOf(disk(source(fault, node)));
            case DISK_DAMAGE -> damage(node);
            default -> throw new IllegalArgumentException(fault.cliName() + " is not a disk fault");
        }
    }

    private void damage(String node) {
        List<Path> files = disk(node).damage(MESSAGE_TEXT);
        if (files.isEmpty()) {
            throw new ClusterException("Found no message to damage on the disk of " + node);
        }
        awaiter.report("damaged " + files);
    }

    private String source(Fault fault, String node) {
        List<String> nodes = cluster.plan().nodeNames();
        return fault == Fault.DISK_COPY
                ? nodes.get((nodes.indexOf(node) + 1) % nodes.size())
                : node;
    }

    private NodeDisk disk(String node) {
        return new NodeDisk(cluster.home(node));
    }
}
