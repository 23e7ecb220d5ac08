package io.waystation.broker.node;

import io.waystation.broker.group.GroupEngine;
import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.PlacementStore;
import io.waystation.broker.replica.RestoredStore;
import io.waystation.broker.site.HostedSite;
import io.waystation.internal.site.SiteGroup;
import io.waystation.internal.store.StoreDamage;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.wire.net.AcceptedConnection;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Supervises one group's {@link Broker} on this node. When the replica's store is replaced or the
 * group fails, it closes the broker and opens a new one on the same port. Thread-safe, but must not
 * be called from an I/O thread.
 */
public final class HostedGroup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostedGroup.class);
    private static final int TASKS_MAX = 16;

    private volatile BrokerOptions options;
    private final NodeServices node;
    private final SerialExecutor executor;
    private final HostedSite site;
    private final StoreRecovery recovery;
    private final RestartBackoff backoff;
    private final Set<ReplicationStrategy> strategies = new LinkedHashSet<>();
    private volatile @Nullable Broker broker;
    private boolean isClosed;
    private final Consumer<String> whenReady;
    private volatile Runnable healthListener = () -> {};
    private volatile @Nullable String stopReason;

    /** The term in which seeding closed the broker; null once the next broker is open. */
    private final AtomicReference<@Nullable Term> seedingTerm = new AtomicReference<>();

    /**
     * Opens the group's broker.
     *
     * @param whenReady receives the group's endpoint each time a broker becomes ready; see {@link
     *     Broker#whenReady}
     * @throws io.waystation.spi.WaystationException if the port or the store cannot be opened
     */
    public HostedGroup(BrokerOptions options, NodeServices node, Consumer<String> whenReady) {
        this.options = options;
        this.node = node;
        this.whenReady = whenReady;
        site =
                new HostedSite(
                        new HostedSite.Options(
                                options.group(),
                                () -> options.withCurrentMembers().members(),
                                options.directory(),
                                options.replicas().quarantineBytesMax()),
                        node.stores(),
                        node.environment().features(),
                        new SeedHost());
        executor =
                node.environment()
                        .backgroundExecutor("group-" + options.group() + "-lives", TASKS_MAX);
        recovery = new StoreRecovery(node, executor, this::reopen);
        backoff = new RestartBackoff(executor, node.environment().clock());
        try {
            start();
        } catch (RuntimeException e) {
            executor.close();
            throw e;
        }
    }

    private void start() {
        if (site.isRetired()) {
            LOG.warn(
                    "Group {} stays closed until the DR link has finished seeding it",
                    options.group());
        } else {
            try {
                broker = open();
                return;
            } catch (StoreDamagedException e) {
                if (options.replicas().isStandalone()) {
                    throw StoreRecovery.explain(options, e);
                }
                reportDamage(e);
                executor.execute(() -> recovery.begin(options, String.valueOf(e.getMessage())));
            }
        }
        // Report readiness although the broker is not open, so that the node's other groups and its
        // controller voter do not wait for this replica.
        whenReady.accept(
                options.group() + "@" + options.advertisedHost() + ":" + options.bind().getPort());
    }

    private void reportDamage(StoreDamagedException damage) {
        String reason = String.valueOf(StoreRecovery.explain(options, damage).getMessage());
        if (!reason.equals(stopReason)) {
            LOG.error("{}", reason);
        }
        report(reason);
    }

    /** Returns the interface through which disaster-recovery mirroring accesses this replica. */
    public SiteGroup site() {
        return site;
    }

    /**
     * Applies a change of the site's configuration to the open broker. The future completes once
     * the change is enforced.
     */
    public CompletableFuture<?> applySite() {
        return engine().<CompletableFuture<?>>map(
                        engine -> engine.site().reconfigure(() -> node.siteSetup(options.group())))
                .orElse(CompletableFuture.completedFuture(true));
    }

    /** Returns why the group is stopped on this node, or null if it runs. */
    @Nullable String stopReason() {
        return stopReason;
    }

    /** Sets the listener that is called, on any thread, when {@link #stopReason} changes. */
    void onHealthChange(Runnable listener) {
        healthListener = listener;
    }

    BrokerOptions options() {
        return options;
    }

    /**
     * Returns the current broker, or null while it is closed, for example while its store is being
     * replaced.
     */
    public synchronized @Nullable Broker broker() {
        return broker;
    }

    /**
     * Returns the engine of the open broker, if there is one. Takes no lock, so it does not block
     * while a strategy is being attached or detached.
     */
    Optional<GroupEngine> engine() {
        return Optional.ofNullable(broker).map(Broker::engine);
    }

    /** Returns the open broker unless it is closing its port. Takes no lock. */
    Optional<Broker> listeningBroker() {
        return Optional.ofNullable(broker).filter(Broker::isListening);
    }

    /** Returns the client connections of the open broker. */
    Stream<AcceptedConnection> connections() {
        return Stream.ofNullable(broker).flatMap(Broker::connections);
    }

    /** Returns whether the open broker has a route in the name servers. Takes no lock. */
    boolean hasRoute() {
        return Optional.ofNullable(broker).filter(Broker::hasRoute).isPresent();
    }

    /**
     * Registers a strategy with the current broker and all later ones; see {@link Broker#attach}.
     */
    public synchronized void attach(ReplicationStrategy next) {
        strategies.add(next);
        if (broker != null) {
            if (broker.failure().isDone()) {
                // This strategy may replace the one that failed, as in the rollback of a plugin.
                executor.execute(backoff::reset);
            }
            broker.attach(next);
        }
    }

    /** Starts a mastership handover if a broker is open; see {@link Broker#beginHandOver}. */
    public void beginHandOver() {
        Broker current = broker();
        if (current != null) {
            current.beginHandOver();
        }
    }

    /** Returns how long clients still need the port; see {@link StaleRoutes#remainingNs}. */
    long clientWaitNs() {
        Broker current = broker;
        return current == null ? 0 : current.staleRoutes().remainingNs();
    }

    /** Returns whether a broker is open and uses the given strategy. */
    boolean uses(ReplicationStrategy strategy) {
        Broker current = broker();
        return current != null && current.uses(strategy);
    }

    /** Unregisters a strategy; see {@link Broker#detach}. */
    public synchronized void detach(ReplicationStrategy removed) {
        strategies.remove(removed);
        if (broker != null) {
            broker.detach(removed);
        }
    }

    /**
     * Waits for a store replacement in progress, and closes the broker; see {@link Broker#close}.
     */
    @Override
    public void close() {
        Broker last;
        synchronized (this) {
            isClosed = true;
            last = broker;
            broker = null;
        }
        executor.close();
        recovery.close();
        if (last != null) {
            close(last);
        }
    }

    private Broker open() {
        Broker opened = new Broker(options, node);
        opened.whenRebuilt(() -> executor.execute(this::replace));
        Term seeded = seedingTerm.getAndSet(null);
        if (seeded != null) {
            opened.seededAfter(seeded);
        }
        site.opened(opened.replica());
        RestoredStore.holdRetention(
                opened.engine().trimHolds(), opened.engine().settings(), options.directory());
        opened.whenReady(() -> executor.execute(() -> ready(opened)));
        var _ =
                opened.failure()
                        .thenAccept(reason -> executor.execute(() -> failed(opened, reason)));
        return opened;
    }

    private void ready(Broker opened) {
        if (!opened.failure().isDone()) {
            report(null);
        }
        whenReady.accept(options.group() + "@" + opened.endpoint());
    }

    private void failed(Broker stopped, String reason) {
        report(reason);
        if (!mayReopen(stopped)) {
            return;
        }
        StoreDamage damage = stopped.replica().store().damage().orElse(null);
        if (damage == null || options.replicas().isStandalone()) {
            retry(this::replace);
        } else if (stopped == broker()) {
            // A restart would hit the same corruption, so start store recovery instead.
            closeAnd(() -> recovery.begin(options, damage.problem()));
        }
    }

    private boolean mayReopen(Broker old) {
        if (old.isSafeToReopen()) {
            return true;
        }
        String reason = "an fsync has failed: check the disk, then reboot the machine";
        LOG.error("Group {} is not restarted automatically because {}", options.group(), reason);
        report(reason);
        return false;
    }

    private void retry(Runnable attempt) {
        long delayS = backoff.schedule(attempt);
        LOG.warn("Group {} restarts on this node in {} s", options.group(), delayS);
    }

    private void report(@Nullable String reason) {
        if (reason != null) {
            node.controllers().reportUnavailable(options.group());
        }
        if (!Objects.equals(reason, stopReason)) {
            stopReason = reason;
            healthListener.run();
        }
    }

    private void close(Broker closing) {
        closing.replica().store().cancelVerification();
        site.closing();
        closing.close();
    }

    private void replace() {
        closeAnd(this::reopen);
    }

    private void closeAnd(Runnable next) {
        Broker old;
        synchronized (this) {
            old = broker;
            broker = null;
        }
        if (old != null) {
            try {
                close(old);
            } catch (RuntimeException e) {
                LOG.error("Group {} did not close cleanly", options.group(), e);
            }
            // Check after closing, because closing performs a final fsync that may fail.
            if (mayReopen(old)) {
                next.run();
            }
        }
    }

    private void reopen() {
        try {
            Broker next = open();
            if (!install(next)) {
                close(next);
            }
        } catch (StoreDamagedException e) {
            reportDamage(e);
            if (options.replicas().isStandalone()) {
                retry(this::reopen);
            } else {
                recovery.begin(options, String.valueOf(e.getMessage()));
            }
        } catch (RuntimeException e) {
            LOG.error("Group {} cannot be opened on this node", options.group(), e);
            report(String.valueOf(e.getMessage()));
            retry(this::reopen);
        }
    }

    /**
     * Makes a new broker the current one and attaches the strategies. Returns false if this group
     * has been closed.
     */
    private synchronized boolean install(Broker next) {
        if (isClosed) {
            return false;
        }
        broker = next;
        // The site's configuration may have changed while the broker was being opened.
        var _ = applySite();
        strategies.forEach(next::attach);
        LOG.info("Group {} is open again", options.group());
        return true;
    }

    private final class SeedHost implements HostedSite.Host {
        @Override
        public void closeBroker() {
            adoptCurrentMembers();
            Broker old;
            synchronized (HostedGroup.this) {
                old = broker;
                broker = null;
            }
            if (old == null) {
                throw new WaystationException(Category.RETRY, "The replica is being reopened");
            }
            seedingTerm.set(old.engine().replica().status().term());
            close(old);
        }

        /**
         * Saves and applies the group's current members. This is needed when the store is replaced
         * with a snapshot, which contains no membership history.
         */
        private void adoptCurrentMembers() {
            BrokerOptions current = options.withCurrentMembers();
            if (!Set.copyOf(current.members()).equals(Set.copyOf(options.members()))) {
                new PlacementStore(current.directory().resolve("..").normalize())
                        .save(current.group(), current.members());
                options = current;
            }
        }

        @Override
        public void openBroker() {
            executor.execute(HostedGroup.this::reopen);
        }
    }
}
