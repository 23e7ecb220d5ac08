package io.waystation.wire.net;

import io.netty.channel.Channel;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.DefaultThreadFactory;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Closes connections whose host name no longer leads to their peer (docs/decisions/0116). Its one
 * thread exists only while it has connections. Thread-safe.
 */
@SuppressWarnings("FutureReturnValueIgnored")
final class DnsWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DnsWatch.class);
    private static final long INTERVAL_S = 5;
    private static final ScheduledThreadPoolExecutor LOOKUPS =
            new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory("dns-watch", true));

    static {
        LOOKUPS.setRemoveOnCancelPolicy(true);
        LOOKUPS.setKeepAliveTime(2 * INTERVAL_S, TimeUnit.SECONDS);
        LOOKUPS.allowCoreThreadTimeOut(true);
    }

    private DnsWatch() {}

    /** Watches a connected channel until it closes, unless its host is an IP address. */
    static void add(Channel channel, String host) {
        InetSocketAddress peer = (InetSocketAddress) channel.remoteAddress();
        if (peer == null || NetUtil.isValidIpV4Address(host) || NetUtil.isValidIpV6Address(host)) {
            return;
        }
        Future<?> checks =
                LOOKUPS.scheduleWithFixedDelay(
                        () -> check(channel, host, peer.getAddress()),
                        INTERVAL_S,
                        INTERVAL_S,
                        TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> checks.cancel(false));
    }

    private static void check(Channel channel, String host, InetAddress peer) {
        try {
            List<InetAddress> current = Arrays.asList(InetAddress.getAllByName(host));
            if (!current.contains(peer)) {
                LOG.info(
                        "{} is no longer at {}; closing the connection",
                        host,
                        peer.getHostAddress());
                channel.close();
            }
        } catch (UnknownHostException e) {
            LOG.debug("Keeping the connection to {}, which has no address: {}", host, e.toString());
        }
    }
}
