package io.waystation.gateway.session;

import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.waystation.wire.net.ConnectionMeter;
import io.waystation.wire.net.MemoryShare;
import io.waystation.wire.net.ProxyHeader;

import java.net.InetSocketAddress;

/**
 * The connection that a session's calls come from. Confined to that connection's thread.
 *
 * @param counts the counters of the connection's protocol
 */
public record Caller(
        EventLoop loop,
        Channel channel,
        MemoryShare memory,
        CallCounts counts,
        ConnectionMeter meter) {
    /** Returns the client's address, also behind a proxy. Thread-safe. */
    public InetSocketAddress address() {
        return ProxyHeader.clientOf(channel);
    }
}
