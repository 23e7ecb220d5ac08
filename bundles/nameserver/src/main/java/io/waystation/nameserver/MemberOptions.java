package io.waystation.nameserver;

import io.waystation.spi.NodeId;

import java.util.List;
import java.util.function.Supplier;

/**
 * How this node's name server meets the others.
 *
 * @param cluster its name; only members of one cluster meet
 * @param bindHost name or address on which the port is opened
 * @param publicAddress {@code host:port} by which the others reach it; it need not be on any
 *     interface
 * @param port 0 = choose one
 * @param members {@code host:port} of all of them, this one included; changes as nodes join and
 *     leave
 * @param secret that all members share; empty = none, which is for loopback alone
 */
record MemberOptions(
        NodeId node,
        String cluster,
        String bindHost,
        String publicAddress,
        int port,
        Supplier<List<String>> members,
        String secret) {}
