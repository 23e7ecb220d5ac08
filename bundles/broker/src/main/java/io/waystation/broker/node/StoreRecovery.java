package io.waystation.broker.node;

import io.waystation.broker.remoting.BrokerOptions;
import io.waystation.broker.replica.RetainedStore.Cause;
import io.waystation.broker.replica.RetainedStores;
import io.waystation.broker.replica.verify.MasterProbe;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.store.StoreDamagedException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a replica whose store is too damaged to run. Once the group has a healthy master, the
 * store moves to the quarantine and the replica starts empty. Until then it stays in place, because
 * it may be the best copy, and is tried again. Confined to the hosted group's executor.
 */
final class StoreRecovery implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(StoreRecovery.class);

    /** Ten seconds between two attempts to open the damaged store. */
    private static final int POLLS_MAX = 20;

    private final NodeServices node;
    private final SerialExecutor executor;
    private final Runnable reopen;
    private @Nullable MasterProbe probe;

    /**
     * @param reopen opens the group's broker on whatever its directory holds
     */
    StoreRecovery(NodeServices node, SerialExecutor executor, Runnable reopen) {
        this.node = node;
        this.executor = executor;
        this.reopen = reopen;
    }

    /** Returns the error with what an operator can do about it. */
    static StoreDamagedException explain(BrokerOptions options, WaystationException damage) {
        String remedy =
                options.replicas().isAlone()
                        ? "The group has no other replica: stop the node and run"
                        : "The replica is rebuilt as soon as the group has a healthy master: start"
                                + " the other nodes. If none of them has the data, run";
        return new StoreDamagedException(
                Category.FATAL,
                "The store of group %s cannot be used. %s. Check the disk. %s 'waystation backup restore DIR --replace'"
                        .formatted(options.group(), damage.getMessage(), remedy));
    }

    /** Starts waiting for a master. The store must be closed. */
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
        boolean hasMaster = polled.poll();
        if (!hasMaster && polls < POLLS_MAX) {
            executor.schedule(
                    MasterProbe.INTERVAL_NS, () -> poll(polled, options, problem, polls + 1));
            return;
        }
        close();
        if (hasMaster) {
            retain(options, problem);
        }
        reopen.run();
    }

    private static void retain(BrokerOptions options, String problem) {
        try {
            RetainedStores.beside(options.folder())
                    .retain(options.group(), options.folder(), Cause.DAMAGED, problem);
        } catch (WaystationException e) {
            LOG.error("Group {}: {}", options.group(), e.getMessage());
        }
    }

    /** Stops waiting. */
    @Override
    public void close() {
        if (probe != null) {
            probe.close();
            probe = null;
        }
    }
}
