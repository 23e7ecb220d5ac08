package io.waystation.transport.tls;

import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.file.Marker;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.RouteEncryption;
import io.waystation.internal.tls.TlsAdmin;
import io.waystation.internal.tls.TlsContexts;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import javax.net.ssl.SSLContext;

/**
 * Derives this node's TLS mode and certificate from its settings, the cluster-wide TLS state and
 * the status reports of other nodes. Loads no cryptography while TLS is unused. Thread-safe:
 * changes hold this object's lock, and readers use an immutable view.
 */
public final class TlsService implements NodeTls, AutoCloseable {
    /**
     * The name of the TLS exchange channel. The transport connects it only over encrypted links,
     * because it carries the CA's private key.
     */
    public static final String CHANNEL = "tls";

    private static final Logger LOG = LoggerFactory.getLogger(TlsService.class);
    private static final String CA_LOCKED =
            "The cluster CA's key is lost or cannot be decrypted, so this node presents a"
                    + " certificate that clients do not trust. Start a node that has the CA, put"
                    + " etc/secrets.keys back, or run 'waystation secrets unlock'. If it is lost,"
                    + " restore a backup or replace the CA";

    private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

    private final TlsSetup setup;
    private final InstantSource clock;
    private final TlsDirectory directory;
    private final WatchedFiles<ConfiguredKeys> configured;
    private final Map<String, WatchedFiles<TlsFiles.Content>> otherPorts =
            new ConcurrentHashMap<>();

    /** One queued refresh is enough, because it reads the latest state. */
    private final BackgroundExecutor executor =
            new BackgroundExecutor("tls", 1, (_, e) -> LOG.error("Failed to refresh TLS", e));

    private final TlsExchange exchange = new TlsExchange(this::wake);
    private volatile TlsSnapshot view = TlsSnapshot.NONE;
    private volatile @Nullable SSLContext context;
    private volatile @Nullable TlsAdmin admin;
    private volatile @Nullable ClusterFeatures features;
    private volatile Text problem = Text.EMPTY;
    private volatile Supplier<RouteEncryption> routes = () -> RouteEncryption.NONE;
    private volatile String encryptionProblem = "";
    private volatile List<X509Certificate> otherSite = List.of();

    /**
     * Loads the stored TLS state and the configured certificate files. Creates the CA and the
     * node's certificate if they are needed.
     *
     * @throws WaystationException ({@code ERROR}) if a file is unusable
     */
    public TlsService(TlsSetup setup, InstantSource clock) {
        this.setup = setup;
        this.clock = clock;
        directory = new TlsDirectory(setup);
        configured = ConfiguredKeys.watch(setup, clock);
        LostState lost = new LostState(directory, setup.data(), clock);
        apply(directory.withUnlocked(lost.orReplacement(directory.readState())));
    }

    /**
     * Starts exchanging TLS state with the other nodes, and polling for changed certificate files
     * and expiring certificates.
     */
    public void start(NodeTransport transport, ClusterFeatures features) {
        admin = new ClusterTls(this, transport, features, exchange, clock);
        this.features = features;
        refreshEncryption();
        exchange.open(transport);
        executor.repeat(POLL_INTERVAL, POLL_INTERVAL, this::refresh);
    }

    private void wake() {
        executor.execute(this::refresh);
    }

    synchronized void refresh() {
        try {
            configured.poll();
            otherPorts.values().forEach(WatchedFiles::poll);
            apply(directory.withUnlocked(exchange.mergeInto(view.state())));
            refreshEncryption();
            problem = Text.EMPTY;
        } catch (RuntimeException e) {
            Text message = Text.of(e);
            if (!message.equals(problem) && !executor.isClosed()) {
                LOG.error(
                        "Cannot update TLS; the previous configuration stays in use: {}", message);
            }
            problem = message;
        }
        exchange.announce(ownReport(), view.state());
    }

    private synchronized void refreshEncryption() {
        ClusterFeatures known = features;
        try {
            if (known != null && !known.isJoining()) {
                directory.encryptKeys();
            }
            encryptionProblem = "";
        } catch (WaystationException e) {
            encryptionProblem = String.valueOf(e.getMessage());
        }
    }

    /** Returns the alarms about the stored private keys. Does not block. */
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        SharedState state = view.state();
        if (state != null && state.authority().isTemporary()) {
            alarms.add(new ReplicaAlarm("TLS_CA_LOCKED", "", 0, CA_LOCKED));
        }
        String unwritable = encryptionProblem;
        if (!unwritable.isEmpty()) {
            alarms.add(new ReplicaAlarm("SECRETS_KEY_FILE", "tls", 0, unwritable));
        }
        return alarms;
    }

    /**
     * Applies an operator's change to the cluster-wide TLS state, which is created first if it does
     * not exist.
     */
    synchronized void change(UnaryOperator<SharedState> change) {
        refreshEncryption();
        SharedState state = exchange.mergeInto(view.state());
        apply(change.apply(state == null ? SharedState.initial(createAuthority()) : state));
        exchange.announce(ownReport(), view.state());
    }

    /** Takes effect in the background, so that the caller never waits for the disk. */
    void trustOtherSite(List<X509Certificate> issuers) {
        if (!issuers.equals(otherSite)) {
            otherSite = issuers;
            wake();
        }
    }

    private void apply(@Nullable SharedState desired) {
        Map<NodeId, NodeReport> reports = exchange.reports();
        TlsPolicy mode = mode(desired, reports.values());
        boolean isEnabled = mode != TlsPolicy.DISABLED;
        SharedState state =
                desired == null && isEnabled ? SharedState.initial(createAuthority()) : desired;
        // Mark the CA as used in a cluster only once TLS is enabled or its mode has been set. Until
        // then, a CA that was created during setup must not take precedence over other CAs.
        if (state != null && !setup.isStandalone() && (isEnabled || state.modeRevision() > 0)) {
            state = state.clustered(clock.millis());
        }
        TlsIdentity identity = configured.get().identity();
        if (identity == null && state != null && isEnabled) {
            identity = directory.identity(state.authority().current(), clock.instant());
        }
        reports.put(setup.node(), report(mode, identity));
        publish(
                new TlsSnapshot(
                        mode, state, identity, reports, configured.get().trust(), otherSite));
    }

    /**
     * Returns this node's effective TLS mode. It is at least permissive if any peer's settings
     * require TLS, so that such a peer can reach this node's ports.
     */
    private TlsPolicy mode(@Nullable SharedState state, Collection<NodeReport> others) {
        TlsPolicy mode = state == null ? setup.minimum() : setup.minimum().atLeast(state.mode());
        for (NodeReport other : others) {
            if (other.minimum() != TlsPolicy.DISABLED) {
                return mode.atLeast(TlsPolicy.PERMISSIVE);
            }
        }
        return mode;
    }

    private void publish(TlsSnapshot next) {
        if (!Objects.equals(next.state(), view.state())) {
            directory.writeState(next.state());
            Marker.TLS.update(
                    setup.data(),
                    next.state() != null && next.state().mode() == TlsPolicy.ENFORCING,
                    LOG::warn);
        }
        boolean isEnabled = next.mode() != TlsPolicy.DISABLED;
        directory.write(
                TlsDirectory.AUTHORITIES,
                next.identity() == null ? "" : Pem.of(next.authorities()));
        directory.write(TlsDirectory.LOCAL_TRUST, isEnabled ? Pem.of(next.trusted()) : "");
        directory.write(
                TlsDirectory.PRESENTED,
                Pem.of(
                        report(next.mode(), next.identity()).chains().values().stream()
                                .map(List::getFirst)
                                .toList()));
        if (next.mode() != view.mode()) {
            LOG.info("TLS is {}", next.mode().label());
        }
        view = next;
    }

    NodeReport ownReport() {
        TlsSnapshot now = view;
        return report(now.mode(), now.identity());
    }

    private NodeReport report(TlsPolicy mode, @Nullable TlsIdentity identity) {
        Map<String, List<X509Certificate>> chains = new TreeMap<>();
        List<Text> problems = new ArrayList<>(List.of(problem, configured.problem()));
        if (identity != null) {
            chains.put(
                    setup.certificate() == null ? NodeReport.ISSUED : NodeReport.CONFIGURED,
                    identity.chain());
            problems.add(directory.problem());
        }
        otherPorts.forEach((setting, files) -> {
            chains.put(setting, files.get().identity().chain());
            problems.add(files.problem());
        });
        problems.removeIf(Text::isEmpty);
        return new NodeReport(
                setup.minimum(),
                mode,
                chains,
                Text.join("; ", problems),
                List.copyOf(setup.requiredHosts()),
                routes.get().label());
    }

    /** Returns the TLS files of another data directory. */
    TlsDirectory directoryIn(Path data) {
        return directory.in(data.resolve(setup.directory().getFileName()));
    }

    TlsSnapshot view() {
        return view;
    }

    synchronized TlsIdentity createAuthority() {
        return directory.createAuthority();
    }

    /** Returns why clients would refuse the certificates of a CA, or empty if they accept them. */
    synchronized Optional<Text> tryOut(TlsIdentity authority) {
        return directory.tryOut(authority);
    }

    /** Returns how connections between nodes are secured. */
    public PeerTls peers() {
        return new PeerTls(this, chain -> configured.get().rejection(chain).map(Text::toString));
    }

    @Override
    public boolean isEnabled() {
        return view.mode() != TlsPolicy.DISABLED;
    }

    @Override
    public boolean isEnforced() {
        return view.mode() == TlsPolicy.ENFORCING;
    }

    @Override
    public SSLContext context() {
        SSLContext created = context;
        if (created == null) {
            // No lock is needed, because threads that race here create equivalent contexts.
            created = TlsContexts.create(this::identity, this::trusted);
            context = created;
        }
        return created;
    }

    @Override
    public List<X509Certificate> trusted() {
        return view.trusted();
    }

    @Override
    public Optional<TlsIdentity> identity() {
        return Optional.ofNullable(view.identity());
    }

    @Override
    public Supplier<TlsFiles.Content> watch(String setting, TlsFiles files) {
        WatchedFiles<TlsFiles.Content> watched =
                new WatchedFiles<>(
                        files.paths(),
                        () -> files.read(setting),
                        () -> {
                            TlsFiles.Content content = files.read(setting);
                            content.identity()
                                    .requireValid(
                                            setting + " " + files.certificate(), clock.instant());
                            return content;
                        },
                        // The other site pins the link's certificate instead of verifying it.
                        content ->
                                setting.startsWith("dr.")
                                        ? Optional.empty()
                                        : files.rejection(setting, content.identity(), List.of()));
        otherPorts.put(setting, watched);
        refresh();
        return watched;
    }

    @Override
    public void reportRoutes(Supplier<RouteEncryption> source) {
        routes = source;
    }

    @Override
    public TlsAdmin admin() {
        return Objects.requireNonNull(admin, "The TLS service has not started");
    }

    @Override
    public void close() {
        exchange.close();
        if (!executor.abort(STOP_TIMEOUT)) {
            LOG.warn("The TLS service is still running after shutdown");
        }
    }
}
