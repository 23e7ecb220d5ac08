package io.waystation.controller.node;

import io.waystation.controller.admin.MastershipAdmin;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Reports a problem to {@code waystation status} while no controller leader responds to this node,
 * including the time before the first response. Each poll waits longer than an ordinary leader
 * election takes, so such an election is not reported. Thread-safe.
 */
final class LeaderWatch implements AutoCloseable {
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int TASKS_MAX = 4;
    private static final String PROBLEM =
            "no controller leader responds, so failover is unavailable: start a majority of the"
                    + " voters or, if they have lost their data, see 'waystation cluster recover"
                    + " --help'";

    private final MastershipAdmin controller;
    private final BundleContext context;
    private final SerialExecutor executor;
    private @Nullable ServiceRegistration<LeaderWatch> problem;
    private boolean isClosed;

    LeaderWatch(MastershipAdmin controller, BundleContext context, NodeEnvironment environment) {
        this.controller = controller;
        this.context = context;
        executor = environment.executor("leader-watch", TASKS_MAX);
        report(true);
        executor.execute(this::poll);
    }

    private void poll() {
        controller
                .view()
                .whenCompleteAsync(
                        (_, failure) -> {
                            report(failure != null);
                            executor.schedule(INTERVAL_NS, this::poll);
                        },
                        executor::execute);
    }

    private synchronized void report(boolean hasProblem) {
        if (hasProblem && problem == null && !isClosed) {
            problem =
                    context.registerService(
                            LeaderWatch.class,
                            this,
                            FrameworkUtil.asDictionary(Map.of("waystation.problem", PROBLEM)));
        } else if (!hasProblem && problem != null) {
            problem.unregister();
            problem = null;
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
            report(false);
        }
        executor.close();
    }
}
