package io.waystation.drlink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects that this node is isolated, meaning that neither the witness nor the other site has
 * responded for one lease period. The node's name server then stops serving routes, because the
 * other site may have taken over. Not thread-safe.
 */
final class IsolationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationMonitor.class);

    private final LinkOptions options;
    private final Topology topology;
    private final LinkHost host;
    private boolean isIsolated;

    IsolationMonitor(LinkOptions options, Topology topology, LinkHost host) {
        this.options = options;
        this.topology = topology;
        this.host = host;
    }

    void step() {
        long unreachableNs =
                Math.min(
                        topology.unreachableNs(options.peerSite()),
                        topology.unreachableNs(LinkOptions.WITNESS));
        set(options.witness() != null && unreachableNs > options.limits().leaseNs());
    }

    void set(boolean isolated) {
        if (isolated != isIsolated) {
            LOG.warn(
                    isolated
                            ? "Neither the witness nor site {} responds: this name server serves no"
                                    + " routes"
                            : "No longer isolated from site {} and the witness: this name server"
                                    + " serves routes",
                    options.peerSite());
        }
        isIsolated = isolated;
        host.routes().get().ifPresent(routes -> routes.setIsolated(isolated));
    }
}
