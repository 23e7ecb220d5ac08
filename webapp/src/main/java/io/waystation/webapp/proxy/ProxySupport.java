package io.waystation.webapp.proxy;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.management.core.proxy.TrustedProxies;

import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Identifies the {@link Peer} of each request, and applies the forwarding headers if it is a
 * trusted proxy. Servlets then see the browser's address, scheme and host. Thread-safe.
 */
public final class ProxySupport implements HttpConfiguration.Customizer {
    private static final List<String> PROXY_HEADERS =
            List.of(
                    "Forwarded",
                    "X-Forwarded-For",
                    "X-Forwarded-Host",
                    "X-Forwarded-Proto",
                    "X-Forwarded-Prefix",
                    "X-Real-IP",
                    "Via");
    private static final Pattern LOOPBACK_HOST =
            Pattern.compile("localhost|127(\\.\\d+){3}|\\[?(::|(0:){7})1]?");

    private final Supplier<TrustedProxies> proxies;
    private final boolean areMetricsOpen;
    private final ForwardedHeaders forwarded = new ForwardedHeaders();
    private final ProxyWarnings warnings;

    /**
     * Creates the customizer.
     *
     * @param proxies returns the current setting without blocking
     * @param areMetricsOpen whether a {@link Peer.Kind#LOCAL} peer reads metrics without a token
     */
    public ProxySupport(Supplier<TrustedProxies> proxies, boolean areMetricsOpen) {
        this.proxies = proxies;
        this.areMetricsOpen = areMetricsOpen;
        warnings = new ProxyWarnings(proxies, InstantSource.system());
    }

    /** Returns the source of the alarm {@code METRICS_EXPOSED}. */
    public NodeAlarmSource alarms() {
        return warnings;
    }

    @Override
    public Request customize(Request request, HttpFields.Mutable responseHeaders) {
        InetAddress address =
                ((InetSocketAddress) request.getConnectionMetaData().getRemoteSocketAddress())
                        .getAddress();
        TrustedProxies trusted = proxies.get();
        if (!trusted.contains(address)) {
            request.setAttribute(Peer.ATTRIBUTE, new Peer(address, inspect(request, address), ""));
            return request;
        }
        String prefix = ForwardedHeaders.prefix(request);
        Peer.Kind kind =
                request.getHeaders().contains("X-Forwarded-For")
                        ? Peer.Kind.TRUSTED_PROXY
                        : Peer.Kind.SILENT_PROXY;
        Request external = forwarded.apply(request, responseHeaders, trusted);
        external.setAttribute(Peer.ATTRIBUTE, new Peer(address, kind, prefix));
        external.addHttpStreamWrapper(stream -> new ScopedCookies(stream, external, prefix));
        return external;
    }

    /** Classifies a peer that is not trusted, and warns if it appears to be a proxy. */
    private Peer.Kind inspect(Request request, InetAddress address) {
        if (PROXY_HEADERS.stream().anyMatch(request.getHeaders()::contains)) {
            warnings.headersIgnored(address);
            return Peer.Kind.UNTRUSTED_PROXY;
        }
        // The host name is checked too, because a local browser may act for a remote site.
        if (!address.isLoopbackAddress()
                || !LOOPBACK_HOST.matcher(Request.getServerName(request)).matches()) {
            return Peer.Kind.DIRECT;
        }
        if (areMetricsOpen && ProxyWarnings.appearsProxied(request)) {
            warnings.metricsExposed(address);
        }
        return Peer.Kind.LOCAL;
    }
}
