package io.waystation.drlink;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterFeatures;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * The disaster-recovery link settings of one node. Immutable. They are replaced when the site's
 * configuration changes, so get them from {@link LinkContext#options} on each use.
 */
public final class LinkOptions {
    /**
     * The site name of the witness, a node that stores no messages and only votes on site leases.
     */
    public static final String WITNESS = SiteConfiguration.WITNESS_SITE;

    private final NodeId node;
    private final InetSocketAddress bind;
    private final Path votes;
    private final SiteConfiguration configuration;
    private final ClusterFeatures features;
    private final Map<String, List<InetSocketAddress>> sites = new TreeMap<>();
    private final @Nullable InetSocketAddress witness;
    private final Limits limits;

    /**
     * The lag, bandwidth and lease limits of the disaster-recovery link.
     *
     * @param lagBytesMax the recovery-point limit: the number of bytes by which a group's mirror
     *     may lag behind the primary
     * @param lagAction what the primary does when the lag reaches that limit
     * @param bytesPerSecond the maximum rate at which this node receives data from the other site,
     *     or 0 for no limit
     * @param leaseNs the duration of the site leases that this node requests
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

    /**
     * Combines a node's own settings with those of its site.
     *
     * @param votes the directory in which this node stores its votes on site leases
     */
    public LinkOptions(
            NodeId node,
            InetSocketAddress bind,
            Path votes,
            SiteConfiguration configuration,
            ClusterFeatures features) {
        this.node = node;
        this.bind = bind;
        this.votes = votes;
        this.configuration = configuration;
        this.features = features;
        configuration
                .sites()
                .forEach((site, nodes) ->
                        sites.put(site, nodes.stream().map(LinkOptions::address).toList()));
        witness = configuration.witness().map(LinkOptions::address).orElse(null);
        limits =
                new Limits(
                        configuration.lagBytesMax(),
                        LagAction.valueOf(configuration.lagAction().toUpperCase(Locale.ROOT)),
                        configuration.bytesPerSecond(),
                        TimeUnit.MILLISECONDS.toNanos(configuration.leaseMs()));
    }

    static InetSocketAddress address(String endpoint) {
        int colon = endpoint.lastIndexOf(':');
        return InetSocketAddress.createUnresolved(
                endpoint.substring(0, colon), Integer.parseInt(endpoint.substring(colon + 1)));
    }

    boolean acceptsFailoverLoss() {
        return configuration.acceptsFailoverLoss(features);
    }

    public NodeId node() {
        return node;
    }

    public InetSocketAddress bind() {
        return bind;
    }

    public Path votes() {
        return votes;
    }

    public SiteConfiguration configuration() {
        return configuration;
    }

    /** Returns the name of this node's site, or {@link #WITNESS}. */
    public String site() {
        return configuration.site();
    }

    /**
     * Returns the link addresses of all nodes of both sites; empty on the witness, and until the
     * sites are paired.
     */
    public Map<String, List<InetSocketAddress>> sites() {
        return Collections.unmodifiableMap(sites);
    }

    /** Returns the address of the witness, or null if failover is manual. */
    public @Nullable InetSocketAddress witness() {
        return witness;
    }

    public Limits limits() {
        return limits;
    }

    public SiteConfiguration.Mode mode(GroupName group) {
        return configuration.mode(group);
    }

    public SiteConfiguration.MirrorLoss mirrorLoss(GroupName group) {
        return configuration.mirrorLoss(group);
    }

    /** Returns whether the other options link the same two sites, or likewise none. */
    boolean isSamePair(LinkOptions other) {
        return site().equals(other.site()) && sites.keySet().equals(other.sites.keySet());
    }

    String peerSite() {
        return otherThan(site());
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
                .orElseThrow(
                        () -> new WaystationException(Category.RETRY, "This site is not paired"));
    }
}
