package io.waystation.drlink;

import io.waystation.spi.Check;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * The disaster-recovery link settings of one node.
 *
 * @param site the name of this node's site, or {@link #WITNESS}
 * @param sites the link addresses of all nodes of both sites; empty on the witness
 * @param witness the address of the witness, or null if failover is manual
 * @param votes the directory in which this node stores its votes on site leases
 */
public record LinkOptions(
        NodeId node,
        String site,
        InetSocketAddress bind,
        Map<String, List<InetSocketAddress>> sites,
        @Nullable InetSocketAddress witness,
        Path votes,
        Limits limits) {
    /**
     * The site name of the witness, a node that stores no messages and only votes on site leases.
     */
    public static final String WITNESS = "witness";

    /**
     * The lag, bandwidth and lease limits of the disaster-recovery link.
     *
     * @param lagBytesMax the recovery-point limit: the number of bytes by which a group's mirror
     *     may lag behind the primary
     * @param lagAction what the primary does when the lag reaches that limit
     * @param bytesPerSecond the maximum rate at which this node receives data from the other site,
     *     or 0 for no limit
     * @param leaseNs the duration of a site lease, which must be the same on all nodes
     */
    public record Limits(long lagBytesMax, LagAction lagAction, long bytesPerSecond, long leaseNs) {
        boolean refusesWrites() {
            return lagAction != LagAction.ALARM;
        }

        long throttledBytes() {
            return lagAction == LagAction.THROTTLE ? lagBytesMax / 2 : 0;
        }
    }

    /**
     * What a primary does when the mirror's lag reaches the configured maximum (the recovery-point
     * limit).
     */
    public enum LagAction {
        /** Only raises an alarm. */
        ALARM,
        /**
         * Delays writes increasingly once the lag exceeds half of the limit, and refuses them at
         * the limit.
         */
        THROTTLE,
        /** Refuses writes once the lag reaches the limit. */
        REFUSE
    }

    public LinkOptions {
        Check.input(
                site.equals(WITNESS)
                        ? sites.isEmpty()
                        : sites.size() == 2 && sites.containsKey(site),
                "dr.nodes must name two sites, one of them dr.site, and must be empty on the"
                        + " witness");
    }

    String peerSite() {
        return otherThan(site);
    }

    void requireSite(String name) {
        Check.input(
                sites.containsKey(name),
                "Unknown site '%s'; the sites are %s",
                name,
                new TreeSet<>(sites.keySet()));
    }

    String otherThan(String name) {
        return sites.keySet().stream()
                .filter(other -> !other.equals(name))
                .findFirst()
                .orElseThrow();
    }
}
