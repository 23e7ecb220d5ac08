package io.waystation.management.service;

import io.waystation.internal.env.BackgroundExecutor;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.management.core.audit.AuditExchange;
import io.waystation.management.core.audit.AuditStore;
import io.waystation.management.core.metadata.NodeMetadata;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.NodeId;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Holds this node's copy of the state that all consoles share: accounts, settings and audit logs.
 * Accounts and settings follow the controller's state, and a background thread exchanges the audit
 * logs. Thread-safe.
 */
final class ConsoleSynchronizer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleSynchronizer.class);

    /**
     * Maximum number of stored audit records, divided equally among the nodes' logs. This many
     * records occupy a few hundred megabytes.
     */
    private static final int AUDIT_RECORDS_MAX = 1_000_000;

    /**
     * The interval between audit log exchanges. It limits how long a record from another node takes
     * to arrive.
     */
    private static final Duration EXCHANGE_INTERVAL = Duration.ofSeconds(3);

    /** The time for which new records are collected before they are offered. */
    private static final long OFFER_DELAY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final KeyValueCache keyValues;
    private final AuditStore audit;
    private final AuditExchange exchange;
    private final DutyElection duty;
    private final AtomicBoolean isOfferScheduled = new AtomicBoolean();

    /** The queue needs no limit of its own, because at most one offer and one exchange wait. */
    private final BackgroundExecutor executor =
            new BackgroundExecutor(
                    "consoles",
                    Integer.MAX_VALUE,
                    (_, e) -> LOG.error("Failed to synchronize console state", e));

    /** Opens this node's copy of the audit logs. */
    ConsoleSynchronizer(
            NodeMetadata metadata, NodeTransport transport, NodeCalls calls, DutyElection duty) {
        this.duty = duty;
        keyValues = metadata.store();
        audit =
                new AuditStore(
                        metadata.database(),
                        transport.self().value(),
                        () -> AUDIT_RECORDS_MAX / Math.max(1, transport.nodes().size()));
        exchange = new AuditExchange(calls, audit);
        audit.onAppend(this::offerSoon);
    }

    /** Offers new records without waiting for the next exchange, so that they survive this node. */
    private void offerSoon() {
        if (isOfferScheduled.getAndSet(true)) {
            return;
        }
        executor.schedule(
                OFFER_DELAY_NS,
                () -> {
                    isOfferScheduled.set(false);
                    offer();
                });
    }

    private void offer() {
        exchange.offer(duty.peers().stream().map(NodeId::value).toList());
    }

    AuditStore audit() {
        return audit;
    }

    /**
     * Starts the periodic exchange of audit records with the other nodes.
     *
     * @param afterExchange runs after each exchange
     */
    void start(Runnable afterExchange) {
        // Refresh the accounts and settings first, because the periodic task reads them.
        executor.execute(keyValues::refreshIfPossible);
        executor.repeat(
                Duration.ZERO,
                EXCHANGE_INTERVAL,
                () -> {
                    offer();
                    afterExchange.run();
                });
    }

    @Override
    public void close() {
        duty.close();
        exchange.close();
        if (!executor.abort(CLOSE_TIMEOUT)) {
            LOG.warn("A controller request is still in flight at shutdown");
        }
    }
}
