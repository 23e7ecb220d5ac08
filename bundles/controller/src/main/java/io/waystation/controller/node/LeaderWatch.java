package io.waystation.controller.node;

import io.waystation.controller.admin.MetadataListener;
import io.waystation.controller.admin.MetadataSnapshot;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

import java.util.Map;

/**
 * Reports a problem in {@code waystation status} while this node gets no response from a controller
 * leader. The problem is also reported from startup until the first response. An ordinary leader
 * election does not trigger it, because the election ends before the state request times out.
 * Thread-safe.
 */
final class LeaderWatch implements MetadataListener, AutoCloseable {
    private static final String PROBLEM =
            "no controller leader responds, so failover is unavailable: start a majority of the"
                    + " voters or, if they have lost their data, see 'waystation cluster recover"
                    + " --help'";

    private final BundleContext context;

    private @Nullable ServiceRegistration<LeaderWatch> problem;
    private boolean isClosed;

    LeaderWatch(BundleContext context) {
        this.context = context;
        report(true);
    }

    @Override
    public void onSnapshot(MetadataSnapshot snapshot) {
        report(false);
    }

    @Override
    public void onNoLeader() {
        report(true);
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
    public synchronized void close() {
        isClosed = true;
        report(false);
    }
}
