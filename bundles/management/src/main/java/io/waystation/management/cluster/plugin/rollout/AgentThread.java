package io.waystation.management.cluster.plugin.rollout;

import io.waystation.management.ManagementException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Runs a {@link RolloutAgent} when it is woken, and every few seconds. Thread-safe. */
final class AgentThread implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(AgentThread.class);
    private static final long INTERVAL_S = 5;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final RolloutAgent agent;
    private final BooleanSupplier mayRun;
    private final Semaphore signals = new Semaphore(1);
    private final Thread thread;
    private volatile boolean isClosed;
    private String lastProblem = "";

    private AgentThread(RolloutAgent agent, BooleanSupplier mayRun) {
        this.agent = agent;
        this.mayRun = mayRun;
        thread = Thread.ofPlatform().daemon().name("plugin-rollout").unstarted(this::run);
    }

    /** Starts the thread. The agent pauses while {@code mayRun} is false. */
    static AgentThread start(RolloutAgent agent, BooleanSupplier mayRun) {
        AgentThread started = new AgentThread(agent, mayRun);
        started.thread.start();
        return started;
    }

    RolloutAgent agent() {
        return agent;
    }

    void wake() {
        signals.release();
    }

    private void run() {
        try {
            while (!isClosed) {
                if (!step()) {
                    boolean _ = signals.tryAcquire(INTERVAL_S, TimeUnit.SECONDS);
                    signals.drainPermits();
                }
            }
        } catch (InterruptedException e) {
            LOG.debug("Stopped following the cluster's plugins");
        }
    }

    private boolean step() {
        try {
            boolean hasMore = mayRun.getAsBoolean() && agent.step();
            lastProblem = "";
            return hasMore;
        } catch (IOException | RuntimeException | LinkageError e) {
            if (!isClosed && !e.toString().equals(lastProblem)) {
                LOG.warn(
                        "Failed to follow the cluster's plugins, and will retry: {}",
                        e.getMessage(),
                        e instanceof ManagementException ? null : e);
            }
            lastProblem = e.toString();
            return false;
        }
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        try {
            if (!thread.join(CLOSE_TIMEOUT)) {
                LOG.warn("A plugin installation is still running at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
