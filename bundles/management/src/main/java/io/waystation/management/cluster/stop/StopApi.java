package io.waystation.management.cluster.stop;

import io.waystation.management.ActionContext;
import io.waystation.management.Endpoint;
import io.waystation.management.cluster.Nodes;

/** The route with which {@code waystation node await-safe-stop} asks. Thread-safe. */
public record StopApi(ActionContext context, StopGuard guard) {
    @Endpoint(
            route = "POST /stop-permit",
            action = "RESTART_NODE",
            summary =
                    "Asks whether the responding node may stop now; repeat it until 'granted' is"
                            + " true")
    StopGuard.Permit request() {
        return context.read(Nodes.RESTART_NODE, guard::request);
    }
}
