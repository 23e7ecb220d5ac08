package io.waystation.launcher.node;

import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;

import java.util.Map;
import java.util.function.Consumer;

/**
 * Lets a bundle report one problem to the {@link HealthFile} without using the OSGi API. An empty
 * string clears the problem. Thread-safe.
 */
final class ProblemReport implements Consumer<String> {
    private final BundleContext context;
    private @Nullable ServiceRegistration<ProblemReport> registration;

    ProblemReport(BundleContext context) {
        this.context = context;
    }

    @Override
    public synchronized void accept(String problem) {
        if (registration != null) {
            registration.unregister();
            registration = null;
        }
        if (!problem.isEmpty()) {
            registration =
                    context.registerService(
                            ProblemReport.class,
                            this,
                            FrameworkUtil.asDictionary(Map.of(HealthFile.PROBLEM, problem)));
        }
    }
}
