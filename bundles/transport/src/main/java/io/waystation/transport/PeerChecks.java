package io.waystation.transport;

import io.waystation.transport.features.PeerLevels;
import io.waystation.transport.tls.PeerTls;

/** What a peer must satisfy in the handshake, besides knowing the secret. */
record PeerChecks(PeerLevels levels, PeerTls tls, Admission admission) {}
