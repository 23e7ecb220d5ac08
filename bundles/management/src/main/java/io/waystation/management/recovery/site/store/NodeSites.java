package io.waystation.management.recovery.site.store;

import io.waystation.controller.KeyValues;
import io.waystation.controller.admin.MetadataSource;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteConfigurations;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.NodeTls;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.core.state.Controller;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.PeriodicRefresh;
import io.waystation.management.core.state.SecretCipher;
import io.waystation.management.core.state.SecretView;
import io.waystation.management.security.secrets.NodeSecrets;
import io.waystation.spi.Check;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;

import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Provides the site's configuration on every node, with or without a console, and exchanges it with
 * the controller. Thread-safe.
 */
@Component(
        service = {SiteConfigurations.class, NodeAlarmSource.class},
        immediate = true,
        configurationPid = "io.waystation.node",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NodeSites implements SiteConfigurations, NodeAlarmSource {
    private static final int ATTEMPTS_MAX = 50;
    private static final int KEY_ALARM_DAYS = 30;

    /**
     * How many snapshots must show an unused key-value store before a lost configuration is written
     * to it. The consoles import their accounts only into an unused store, so they go first.
     */
    static final int UNUSED_SNAPSHOTS_MIN = 20;

    private final InstantSource clock;
    private final boolean hasBroker;
    private final SecretCipher cipher;
    private final SecretCipher.Reader reader;
    private final SiteInForce local;
    private final SiteListeners listeners;
    private final Optional<KeyValueCache.Source> controller;
    private final Optional<MetadataSource.Subscription> subscription;
    private final PeriodicRefresh poller =
            new PeriodicRefresh("site-configuration", this::pollLocally);

    /** The latest snapshot that {@link #local} has followed. */
    private volatile SecretView store = SecretView.EMPTY;

    /** Accessed only by the controller state listener. */
    private int unusedSnapshots;

    @Activate
    public NodeSites(
            Map<String, Object> settings,
            BundleContext context,
            @Reference NodeTransport transport,
            @Reference NodeSecrets secrets) {
        this(
                settings,
                transport.features(),
                transport.tls(),
                Optional.of(new Controller(context).keyValues("the site configuration"))
                        .filter(_ -> !list(settings, "cluster.nodes").isEmpty()),
                InstantSource.system(),
                secrets.cipher());
    }

    /**
     * Loads this node's copy, and follows the controller until it is closed.
     *
     * @param controller empty on a standalone node
     */
    NodeSites(
            Map<String, Object> settings,
            ClusterFeatures features,
            NodeTls tls,
            Optional<KeyValueCache.Source> controller,
            InstantSource clock,
            SecretCipher cipher) {
        this.cipher = cipher;
        reader = cipher.reader(this::reopen);
        this.controller = controller;
        this.clock = clock;
        hasBroker = list(settings, "node.roles").contains("broker");
        Path data = Path.of(String.valueOf(settings.get("data.folder")));
        List<String> voters = list(settings, "controller.voters");
        local =
                new SiteInForce(
                        new SiteFiles(settings, data.resolveSibling(""), tls),
                        new SiteCopyFiles(data),
                        features,
                        controller.isEmpty(),
                        voters.isEmpty()
                                || voters.contains(String.valueOf(settings.get("node.id"))),
                        clock);
        listeners = new SiteListeners(this::current);
        subscription =
                controller.map(cluster ->
                        cluster.subscribe(snapshot -> follow(snapshot.keyValues(), cluster)));
        poller.start();
    }

    private static List<String> list(Map<String, Object> settings, String key) {
        return List.of((String[]) Objects.requireNonNull(settings.get(key)));
    }

    private void pollLocally() {
        local.poll();
        listeners.deliver();
    }

    /** Decrypts the latest snapshot again. Its content applies with the next one. */
    private void reopen() {
        SecretView _ = reader.open(store.stored());
    }

    private void follow(KeyValues stored, KeyValueCache.Source cluster) {
        SecretView view = reader.open(stored);
        KeyValues snapshot = view.plain();
        Optional<SiteInForce.Proposal> proposal =
                local.follow(SiteRevision.in(snapshot).orElse(null));
        store = view;
        listeners.deliver();
        unusedSnapshots = snapshot.revision() == 0 ? unusedSnapshots + 1 : 0;
        if (proposal.isEmpty() || view.isLocked()) {
            return;
        }
        SiteRevision revision = proposal.get().revision();
        boolean mayWrite =
                snapshot.revision() > 0
                        || (revision.changedMs() > 0 && unusedSnapshots >= UNUSED_SNAPSHOTS_MIN);
        if (mayWrite && write(cluster, view, revision)) {
            local.accept(proposal.get());
            listeners.deliver();
        }
    }

    private boolean write(KeyValueCache.Source cluster, SecretView seen, SiteRevision revision) {
        return cluster.change(
                seen.stored().revision(), cipher.encrypt(seen, revision.changes(), true));
    }

    @Override
    public SiteConfiguration current() {
        return local.state().inForce();
    }

    @Override
    public SiteConfiguration refresh() {
        return translated(() -> {
            pollLocally();
            if (!local.isLocal()) {
                subscription.ifPresent(MetadataSource.Subscription::refresh);
            }
            return local.site();
        });
    }

    @Override
    public SiteConfiguration replace(SiteConfiguration next) {
        if (!local.isChangeable()) {
            throw new WaystationException(Category.RETRY, Rejection.SITE_FORMING.text());
        }
        SiteConfiguration valid = next.validated();
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            SiteConfiguration _ = refresh();
            Optional<SiteRevision> stored = translated(() -> tryReplace(valid));
            if (stored.isPresent()) {
                listeners.deliver();
                return stored.get().configuration();
            }
        }
        throw new WaystationException(Category.RETRY, Rejection.TOO_MANY_CHANGES.text());
    }

    /** Returns empty if another entry of the key-value store has changed first. */
    private Optional<SiteRevision> tryReplace(SiteConfiguration next) {
        // Read the snapshot first. If a later one is followed meanwhile, the change below fails.
        SecretView seen = store;
        SiteRevision revision;
        synchronized (local) {
            checkChange(local.site(), next);
            revision = local.next(next);
            if (local.isLocal() || next.isWitness()) {
                local.store(revision);
                return Optional.of(revision);
            }
        }
        if (!write(controller.orElseThrow(), seen, revision)) {
            return Optional.empty();
        }
        local.accept(new SiteInForce.Proposal(revision, Set.of()));
        return Optional.of(revision);
    }

    private void checkChange(SiteConfiguration old, SiteConfiguration next) {
        if (old.revision() != next.revision()) {
            throw new WaystationException(
                    Category.RETRY, "The site configuration has changed meanwhile; try again");
        }
        if (next.isWitness() && !old.isWitness()) {
            // A log that has been linked is served only under its site's name.
            Check.input(
                    !hasBroker || (controller.isEmpty() && old.site().isEmpty()),
                    "A witness with the role broker must be a standalone node that has never been"
                            + " paired. Use another node");
            Check.input(
                    !old.isPaired(),
                    "This node belongs to site %s. The witness must run in a third location",
                    old.site());
            return;
        }
        Check.input(
                old.site().isEmpty() || next.site().isEmpty() || old.site().equals(next.site()),
                "This is site %s, and a site's name cannot change",
                old.site());
    }

    private static <T> T translated(Supplier<T> call) {
        try {
            return call.get();
        } catch (ManagementException e) {
            throw new WaystationException(
                    e.reason() == ManagementException.Reason.FAILED
                            ? Category.RETRY
                            : Category.ERROR,
                    Text.of(e),
                    e);
        }
    }

    @Override
    public Status status() {
        SiteInForce.State state = local.state();
        return new Status(
                listeners.appliedRevision(state.durableRevision()),
                local.isChangeable(),
                Stream.concat(state.problems().stream(), listeners.problems().stream()).toList());
    }

    @Override
    public Subscription subscribe(String name, Consumer<SiteConfiguration> listener) {
        return listeners.subscribe(name, listener);
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        List<ReplicaAlarm> alarms = new ArrayList<>();
        List<Text> problems = status().problems();
        if (!problems.isEmpty()) {
            alarms.add(
                    new ReplicaAlarm(
                            "DR_CONFIGURATION", "", 0, Text.join(". ", problems).toString()));
        }
        // The alarms for the node's certificates cover a key store.
        SiteInForce.State state = local.state();
        if (state.hasStoredKey()) {
            keyExpiry(state.inForce().keys()).ifPresent(alarms::add);
        }
        return alarms;
    }

    private Optional<ReplicaAlarm> keyExpiry(SiteKeys keys) {
        Instant expiry = keys.identity().certificate().getNotAfter().toInstant();
        long days = Duration.between(clock.instant(), expiry).toDays();
        String message = "The DR link works only until " + expiry + ", when its key expires";
        return days < KEY_ALARM_DAYS
                ? Optional.of(new ReplicaAlarm("DR_KEY_EXPIRY", "", Math.max(0, days), message))
                : Optional.empty();
    }

    @Deactivate
    public void close() {
        poller.close();
        reader.close();
        subscription.ifPresent(MetadataSource.Subscription::close);
    }
}
