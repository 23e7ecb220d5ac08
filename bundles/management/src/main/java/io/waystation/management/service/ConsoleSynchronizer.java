package io.waystation.management.service;

import io.waystation.controller.schema.Schema;
import io.waystation.management.audit.AuditExchange;
import io.waystation.management.audit.AuditStore;
import io.waystation.management.state.Controller;
import io.waystation.management.state.H2Database;
import io.waystation.management.state.KeyValueCache;
import io.waystation.spi.alarm.NodeAlarmSource;
import io.waystation.spi.transport.NodeTransport;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * What the consoles of a cluster have in common, as this node has it: accounts, settings and audit
 * logs. A thread of its own keeps them up to date. Any thread.
 */
public final class ConsoleSynchronizer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConsoleSynchronizer.class);

    /** Of all nodes together; some hundred megabytes. */
    private static final int AUDIT_RECORDS_MAX = 1_000_000;

    /** How late a node knows at the latest what was changed at another. */
    private static final long FOLLOW_MS = 3_000;

    private static final long CLOSE_S_MAX = 10;

    private final H2Database database;
    private final KeyValueCache keyValues;
    private final AuditStore audit;
    private final AuditExchange exchange;
    private final DutyElection duty;
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(
                    task -> Thread.ofPlatform().daemon().name("consoles").unstarted(task));

    /**
     * @param nodes of the cluster; 0: this one is alone
     */
    ConsoleSynchronizer(
            Path folder,
            int nodes,
            Controller controller,
            NodeTransport transport,
            DutyElection duty) {
        this.duty = duty;
        database = openDatabase(folder);
        keyValues =
                new KeyValueCache(
                        database,
                        nodes == 0 ? Optional.empty() : Optional.of(controller.keyValues()));
        audit =
                new AuditStore(
                        database, transport.self().value(), AUDIT_RECORDS_MAX / Math.max(1, nodes));
        exchange = new AuditExchange(transport, audit, thread);
    }

    public static H2Database openDatabase(Path folder) {
        return H2Database.open(
                folder,
                Schema.of(
                        "management",
                        Stream.of(KeyValueCache.SCHEMA, AuditStore.SCHEMA)
                                .flatMap(List::stream)
                                .toList()),
                0);
    }

    KeyValueCache keyValues() {
        return keyValues;
    }

    NodeAlarmSource alarms() {
        return database.alarms();
    }

    AuditStore audit() {
        return audit;
    }

    /** Returns whether this node has the duties that only one node may perform. */
    boolean isFirst() {
        return exchange.peers().stream().noneMatch(duty::yieldsTo);
    }

    /**
     * Begins to learn what is done at other nodes, and to tell them what is done here.
     *
     * @param looked called each time
     */
    void follow(Runnable looked) {
        Future<?> unused =
                thread.scheduleWithFixedDelay(
                        () -> {
                            try {
                                exchange.offer();
                                keyValues.refreshIfPossible();
                                looked.run();
                            } catch (RuntimeException e) {
                                LOG.error("Failed to synchronize console state", e);
                            }
                        },
                        0,
                        FOLLOW_MS,
                        TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        exchange.close();
        duty.close();
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.warn("A controller request is still in flight at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        database.close();
    }
}
