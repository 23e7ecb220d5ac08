package io.waystation.management.recovery.site;

import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Requests;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The other consoles of this cluster and of its paired site, which a page offers when this node
 * stops responding. A console stays listed while it is unreachable, because the fault may be this
 * node's. Thread-safe.
 */
public final class Consoles {

    private static final Logger LOG = LoggerFactory.getLogger(Consoles.class);
    private static final long REFRESH_NS = TimeUnit.SECONDS.toNanos(10);

    /** A page turns these URLs into links, so nothing but a web origin is accepted from a peer. */
    private static final Pattern ORIGIN = Pattern.compile("https?://[\\w.:\\[\\]-]{1,300}");

    private final LocalSite local;
    private final String self;
    private final AtomicBoolean isRefreshing = new AtomicBoolean();
    private volatile long refreshedNs = System.nanoTime() - REFRESH_NS;
    private volatile boolean isLoaded;
    private volatile List<Console> ofCluster = List.of();
    private volatile List<Console> ofOtherSite = List.of();

    /**
     * The console of one node.
     *
     * @param site the name of the paired site; empty for a node of this cluster
     * @param host the node's advertised address, which differs from the URL's if the console
     *     listens on loopback
     */
    public record Console(String node, String site, String url, String host) {
        static Console of(String node, String site, String url, String linkAddress) {
            return new Console(node, site, url, linkAddress.replaceFirst(":\\d+$", ""));
        }
    }

    public Consoles(LocalSite local, String self) {
        this.local = local;
        this.self = self;
    }

    /** Returns this node's console, as the other nodes list it. */
    public Optional<Console> own() {
        return read(self).stream().findFirst();
    }

    /** Returns the known consoles without blocking, and refreshes an old list in the background. */
    public List<Console> others() {
        if (System.nanoTime() - refreshedNs >= REFRESH_NS
                && isRefreshing.compareAndSet(false, true)) {
            Thread.startVirtualThread(this::refresh);
        }
        return Stream.concat(ofCluster.stream(), ofOtherSite.stream())
                .filter(console -> ORIGIN.matcher(console.url).matches())
                .toList();
    }

    /** Returns the URLs of all known consoles, starting with this node's. The first call blocks. */
    public List<String> urls() {
        if (!isLoaded) {
            refresh();
        }
        return Stream.concat(
                        local.parts().console().url().stream(), others().stream().map(Console::url))
                .toList();
    }

    private void refresh() {
        try {
            List<String> peers = local.nodes().stream().filter(node -> !node.equals(self)).toList();
            ofCluster = Requests.map(peers, this::read).stream().flatMap(List::stream).toList();
            refreshOtherSite();
        } catch (ManagementException | IllegalStateException stopping) {
            LOG.debug("Failed to list the other consoles: {}", stopping.getMessage());
        } finally {
            refreshedNs = System.nanoTime();
            isLoaded = true;
            isRefreshing.set(false);
        }
    }

    private List<Console> read(String node) {
        return local.state(node, 0)
                .map(state ->
                        Stream.ofNullable(state.console())
                                .map(url -> Console.of(node, "", url, state.address())))
                .orElseGet(() -> ofCluster.stream().filter(known -> known.node.equals(node)))
                .toList();
    }

    private void refreshOtherSite() {
        if (local.ledger().state() != SiteOverview.State.PAIRED || !local.isChangeable()) {
            ofOtherSite = List.of();
            return;
        }
        new SiteExchange(local)
                .exchange()
                .other()
                .ifPresent(report -> {
                    List<Console> consoles = new ArrayList<>();
                    Objects.requireNonNullElse(report.consoles(), Map.<String, String>of())
                            .forEach((node, url) ->
                                    consoles.add(
                                            Console.of(
                                                    node,
                                                    report.site(),
                                                    url,
                                                    report.nodes().getOrDefault(node, ""))));
                    ofOtherSite = List.copyOf(consoles);
                });
    }
}
