package io.waystation.management.api;

import io.waystation.management.Endpoint;
import io.waystation.management.core.connect.ClusterStatus;
import io.waystation.management.monitoring.diagnostics.Diagnostics;
import io.waystation.management.monitoring.metrics.History;
import io.waystation.management.monitoring.metrics.Period;
import io.waystation.management.monitoring.metrics.Timeline;
import io.waystation.management.service.Operator;

/** The HTTP routes for the cluster's status and for the caller's own account. */
record OperatorApi(Operator operator) {

    record NodeDiagnostics(String threads, String metrics) {}

    @Endpoint(
            route = "GET /status",
            action = "SEE_CLUSTER",
            summary = "Returns the broker groups with their rates and disk usage")
    ClusterStatus status() {
        return operator.status();
    }

    @Endpoint(
            route = "GET /history",
            action = "SEE_CLUSTER",
            summary = "Returns this node's measurements of the cluster; null marks a gap")
    Timeline history(Period last) {
        return operator.feature(History.class).read(last);
    }

    @Endpoint(
            route = "GET /diagnostics",
            action = "SEE_THREADS",
            summary = "Returns this node's thread dump and metrics")
    NodeDiagnostics diagnostics() {
        return new NodeDiagnostics(
                operator.feature(Diagnostics.class)
                        .threads(operator.feature(Diagnostics.class).localNode()),
                operator.metrics());
    }

    @Endpoint(
            route = "POST /account/password",
            action = "CHANGE_PASSWORD",
            summary = "Changes the caller's password and ends their other sessions")
    void changePassword(String current, String password) {
        operator.changePassword(current, password);
    }
}
