package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.LocalStore;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.broker.replica.StoreCopies;
import io.waystation.broker.replica.verify.MasterProbe;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarms;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a replica whose store is too damaged to run. Once the group has a healthy master, the
 * store is moved to the quarantine and the replica starts empty. Until then the store stays in
 * place, because it may be the best copy, and opening it is retried. If the disk has no room for a
 * second copy, the replica starts from a snapshot that reuses the store's intact segments. Confined
 * to the hosted group's executor.
 */
final class StoreRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

    /**
     * The number of polls for a healthy master before the damaged store is opened again. This
     * corresponds to ten seconds.
     */
    private static final int POLLS_MAX = 20;

    /** The number of failed downloads after which the replica starts empty after all. */
    private static final int FAILURES_MAX = 3;

    private final NodeServices node;
    private final SerialExecutor executor;
    private final Runnable reopen;
    private @Nullable MasterProbe probe;
    private @Nullable StoreCopies copies;

    /**
     * Creates the recovery handler, which does nothing until {@link #begin} is called.
     *
     * @param reopen reopens the group's broker with the current contents of its directory
     */
    StoreRecovery(NodeServices node, SerialExecutor executor, Runnable reopen) {
        this.node = node;
        this.executor = executor;
        this.reopen = reopen;
    }

    /** Returns an exception that describes the damage and the operator's remedy. */
    static StoreDamagedException explain(BrokerOptions options, WaystationException damage) {
        String remedy =
                options.replicas().isStandalone()
                        ? "The group has no other replica: stop the node and run"
                        : "The replica is rebuilt as soon as the group has a healthy master: start"
                                + " the other nodes. If none of them has the data, run";
        return new StoreDamagedException(
                Category.FATAL,
                "The store of group %s cannot be used. %s. Check the disk. %s 'waystation backup restore DIR --replace'"
                        .formatted(options.group(), damage.getMessage(), remedy));
    }

    /** Starts polling the other replicas for a healthy master. The damaged store must be closed. */
    void begin(BrokerOptions options, String problem) {
        close();

        MasterProbe opened = new MasterProbe(options.group(), node.transport());
        probe = opened;
        poll(opened, options, problem, 0);
    }

    private void poll(MasterProbe polled, BrokerOptions options, String problem, int polls) {
        if (polled != probe) {
            return;
        }
        NodeId master = polled.poll().orElse(null);
        if (master == null ? polls < POLLS_MAX : download(options, master)) {
            int next = master == null ? polls + 1 : 0;
            executor.schedule(MasterProbe.INTERVAL_NS, () -> poll(polled, options, problem, next));
            return;
        }
        close();
        if (master != null) {
            retain(options, problem);
        }
        reopen.run();
    }

    /**
     * Starts or continues a download, and returns false if the replica must start empty instead.
     */
    private boolean download(BrokerOptions options, NodeId master) {
        if (copies == null) {
            LocalStore local =
                    new LocalStore(options.group(), options.directory(), node.stores(), null);
            if (local.fitsTwice()) {
                return false;
            }
            copies =
                    new StoreCopies(
                            local, node.transport(), node.environment(), ReplicaAlarms.NONE);
        }
        StoreCopies current = copies;
        current.fetch(
                master, StoreCopies.Reason.DAMAGED, () -> executor.execute(() -> install(current)));
        return current.failures() < FAILURES_MAX;
    }

    private void install(StoreCopies complete) {
        if (complete == copies) {
            close();
            try {
                complete.accept();
            } finally {
                reopen.run();
            }
        }
    }

    private static void retain(BrokerOptions options, String problem) {
        try {
            RetainedStores.beside(options.directory())
                    .retain(options.group(), options.directory(), Cause.DAMAGED, problem);
        } catch (WaystationException e) {
            LOG.error("Group {}: {}", options.group(), e.getMessage());
        }
    }

    /** Stops polling the other replicas for a healthy master. */
    @Override
    public void close() {
        if (probe != null) {
            probe.close();
            probe = null;
        }
        if (copies != null) {
            copies.close();
            copies = null;
        }
    }
}
