package io.waystation.management.resilience;

import io.waystation.client.WaystationException;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.Polling;

import org.jspecify.annotations.Nullable;

import java.util.function.Supplier;

/**
 * Runs the steps of a cluster repair in a loop, for the duration of one request. New replicas and
 * voters put load on the nodes, so short outages are likely. Aborting on such an outage would leave
 * the repair half done, with {@code minInSync} not yet raised. An outage therefore fails a request
 * only if it lasts for the entire request. Not thread-safe.
 */
final class RepairLoop {
    private final Supplier<RepairPlan> advance;
    private @Nullable RepairPlan lastApplied;

    private RepairLoop(Supplier<RepairPlan> advance) {
        this.advance = advance;
    }

    /**
     * Advances the repair until no steps remain or the timeout expires, and returns the remaining
     * plan.
     *
     * @param advance starts the steps that are due and returns their plan; during an outage it
     *     returns a plan with an {@code obstacle}, or throws FAILED or a {@link
     *     WaystationException}
     * @throws ManagementException CONFLICT if a precondition still fails at the timeout
     */
    static RepairPlan run(Supplier<RepairPlan> advance, long timeoutNs) {
        RepairLoop loop = new RepairLoop(advance);
        RepairPlan plan =
                Polling.until(
                        loop::step,
                        each -> each.obstacle().isEmpty() && each.steps().isEmpty(),
                        timeoutNs);
        if (!plan.obstacle().isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, plan.obstacle());
        }
        return plan;
    }

    private RepairPlan step() {
        try {
            RepairPlan plan = advance.get();
            if (plan.obstacle().isEmpty()) {
                lastApplied = plan;
            }
            return lastApplied == null ? plan : lastApplied;
        } catch (ManagementException | WaystationException e) {
            boolean isOutage =
                    !(e instanceof ManagementException failure)
                            || failure.reason() == Reason.FAILED;
            if (!isOutage || lastApplied == null) {
                throw e;
            }
            return lastApplied;
        }
    }
}
