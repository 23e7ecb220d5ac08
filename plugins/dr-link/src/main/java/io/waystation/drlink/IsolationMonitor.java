package io.waystation.drlink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Supplier;

/**
 * Detects that this node is isolated, meaning that neither the witness nor the other site has
 * responded for one lease period. The node's name server then stops serving routes, because the
 * other site may have taken over. Not thread-safe.
 */
final class IsolationMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationMonitor.class);

    private final Supplier<LinkOptions> options;
    private final Topology topology;
    private final LinkHost host;
    private boolean isIsolated;

    IsolationMonitor(Supplier<LinkOptions> options, Topology topology, LinkHost host) {
        this.options = options;
        this.topology = topology;
        this.host = host;
    }

    void step() {
        long unreachableNs =
                Math.min(
                        topology.unreachableNs(options.get().peerSite()),
                        topology.unreachableNs(LinkOptions.WITNESS));
        set(options.get().witness() != null && unreachableNs > options.get().limits().leaseNs());
    }

    void set(boolean isolated) {
        if (isolated != isIsolated) {
            LOG.warn(
                    isolated
                            ? "Neither the witness nor site {} responds: this name server serves no"
                                    + " routes"
                            : "No longer isolated from site {} and the witness: this name server"
                                    + " serves routes",
                    options.get().peerSite());
        }
        isIsolated = isolated;
        host.routes().get().ifPresent(routes -> routes.setIsolated(isolated));
    }
}
