package io.waystation.drlink;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stops this node's name server from giving out routes once neither the witness nor the other site
 * has responded for a lease. By then the other site may have taken over. For one thread.
 */
final class IsolationWatch {
    private static final Logger LOG = LoggerFactory.getLogger(IsolationWatch.class);

    private final LinkOptions options;
    private final Topology topology;
    private final LinkHost host;
    private boolean isIsolated;

    IsolationWatch(LinkOptions options, Topology topology, LinkHost host) {
        this.options = options;
        this.topology = topology;
        this.host = host;
    }

    void step() {
        long silenceNs =
                Math.min(
                        topology.silenceNs(options.peerSite()),
                        topology.silenceNs(LinkOptions.WITNESS));
        set(options.witness() != null && silenceNs > options.limits().leaseNs());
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
