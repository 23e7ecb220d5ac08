package io.waystation.gateway.port;

import io.waystation.spi.protocol.ProtocolProvider;

import java.net.InetSocketAddress;
import java.util.List;

/** A protocol plugin with the answers that it gave when it was added. */
record Plugin(
        ProtocolProvider provider,
        List<InetSocketAddress> addresses,
        List<String> applicationProtocols) {}
