package io.waystation.simulation.controller;

import io.waystation.controller.lease.MasterLease.Moment;
import io.waystation.controller.protocol.Message.HeartbeatResponse;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.mastership.Mastership;

/**
 * Computes when a master's lease expires. Any implementation other than {@link #REAL} is a bug
 * injected by a test.
 */
public interface LeaseRule {
    /** The product's own lease computation. */
    LeaseRule REAL = new LeaseRule() {};

    /** Called when a voter responds to a heartbeat. */
    default void onHeartbeatResponse(NodeId voter, HeartbeatResponse response, Moment now) {
        // No action is needed, because the production code receives the response directly.
    }

    /** Returns the lease expiry, as defined by {@link Mastership#leaseUntilNs}. */
    default long untilNs(Mastership real, Term term, Moment now) {
        return real.leaseUntilNs(term);
    }
}
