package io.waystation.webapp.proxy;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.proxy.TrustedProxies;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Warns of proxies that are missing from the setting {@code TRUSTED_PROXIES}. Thread-safe. */
final class ProxyWarnings implements NodeAlarmSource {
    static final Duration ALARM_DURATION = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(ProxyWarnings.class);
    private static final Duration LOG_INTERVAL = Duration.ofHours(1);

    private record Sighting(InetAddress address, Instant at) {}

    private final Supplier<TrustedProxies> proxies;
    private final InstantSource clock;
    private final AtomicReference<Instant> nextLog = new AtomicReference<>(Instant.MIN);
    private volatile @Nullable Sighting exposure;

    ProxyWarnings(Supplier<TrustedProxies> proxies, InstantSource clock) {
        this.proxies = proxies;
        this.clock = clock;
    }

    /**
     * Returns whether a request without forwarding headers appears to have passed a proxy. Either
     * it uses HTTP/1.0, as nginx does unless it is told otherwise, or a console page sent it from
     * another origin than the one that this node sees. Load balancers send their health checks with
     * HTTP/1.0 too, so those do not count.
     */
    static boolean appearsProxied(Request request) {
        if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0) {
            return !String.valueOf(request.getHttpURI().getPath()).startsWith("/health/");
        }
        HttpFields headers = request.getHeaders();
        String origin = headers.get(HttpHeader.ORIGIN);
        String site = headers.get("Sec-Fetch-Site");
        // Browsers omit Sec-Fetch-Site only for plain HTTP beyond loopback, and for WebSockets.
        return origin != null
                && origin.startsWith("http")
                && !origin.endsWith("://" + headers.get(HttpHeader.HOST))
                && !headers.contains(HttpHeader.UPGRADE)
                && (site == null || site.equals("same-origin"));
    }

    /** Logs, at most once an hour, that a peer's forwarding headers were ignored. */
    void headersIgnored(InetAddress address) {
        Instant now = clock.instant();
        Instant due = nextLog.get();
        if (!now.isBefore(due) && nextLog.compareAndSet(due, now.plus(LOG_INTERVAL))) {
            LOG.warn(
                    "Ignored the forwarding headers of {}. If it is your reverse proxy, add it to"
                            + " TRUSTED_PROXIES under Settings > General in the console",
                    address.getHostAddress());
        }
    }

    /** Raises or extends the alarm that a local proxy's clients can read the metrics. */
    void metricsExposed(InetAddress address) {
        boolean isNew = alarms().isEmpty();
        exposure = new Sighting(address, clock.instant());
        if (isNew) {
            LOG.warn("{}", message(address));
        }
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        Sighting last = exposure;
        if (last == null
                || clock.instant().isAfter(last.at().plus(ALARM_DURATION))
                || proxies.get().contains(last.address())) {
            return List.of();
        }
        return List.of(new ReplicaAlarm("METRICS_EXPOSED", "", 0, message(last.address())));
    }

    private static String message(InetAddress address) {
        return ("A proxy at %s appears to forward requests without forwarding headers, so its"
                        + " clients can read /metrics without a token. Add the address to"
                        + " TRUSTED_PROXIES under Settings > General in the console, or set"
                        + " metrics.openToLoopback to false.")
                .formatted(address.getHostAddress());
    }
}
