package io.waystation.transport;

import io.waystation.transport.features.PeerLevels;
import io.waystation.transport.tls.PeerTls;

/**
 * The checks that a peer must pass in the handshake, in addition to authenticating with the cluster
 * secret.
 */
record PeerChecks(PeerLevels levels, PeerTls tls, Admission admission) {}
