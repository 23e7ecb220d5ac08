package io.waystation.transport;

import io.netty.channel.Channel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Logs why connections fail or are refused, at most once a minute per host and reason, so that a
 * peer cannot flood the log. Confined to the I/O thread.
 */
final class RefusalLog {
    private static final Logger LOG = LoggerFactory.getLogger(RefusalLog.class);
    private static final long REPEAT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    private static final int LINES_MAX = 100;

    /** The time at which each line was logged, oldest first. */
    private final Map<String, Long> writtenNs = new LinkedHashMap<>();

    void add(Channel channel, String reason) {
        add(channel.remoteAddress(), reason);
    }

    void add(SocketAddress address, String reason) {
        // Ignore the port, because it differs for each connection.
        String host =
                address instanceof InetSocketAddress inet ? inet.getHostString() : "" + address;
        String line = host + " " + reason;
        long nowNs = System.nanoTime();
        writtenNs.values().removeIf(ns -> nowNs - ns >= REPEAT_INTERVAL_NS);
        if (writtenNs.size() < LINES_MAX && writtenNs.putIfAbsent(line, nowNs) == null) {
            LOG.warn("{} {}", address, reason);
        }
    }
}
