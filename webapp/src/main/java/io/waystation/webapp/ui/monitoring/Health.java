package io.waystation.webapp.ui.monitoring;

import io.waystation.management.resilience.ResilienceReport;
import io.waystation.webapp.ui.Status;

/**
 * The cluster health shown on the overview page, which combines current availability with the
 * resilience check.
 */
enum Health {
    UNKNOWN(Status.NEUTRAL),
    CRITICAL(Status.ERROR),
    DEGRADED(Status.WARNING),
    /** All nodes and groups are available, but the resilience check has no result yet. */
    RUNNING(Status.NEUTRAL),
    AT_RISK(Status.WARNING),
    ONE_NODE(Status.OK),
    ONE_ZONE(Status.OK),
    HEALTHY(Status.OK);

    final Status status;

    Health(Status status) {
        this.status = status;
    }

    /** Returns the health of a fully available cluster from its resilience report. */
    static Health of(ResilienceReport report) {
        if (report.nodes() == 1) {
            return ONE_NODE;
        }
        if (!report.survivesNodeLoss()) {
            return AT_RISK;
        }
        if (report.zones().size() == 1) {
            return ONE_ZONE;
        }
        return report.survivesZoneLoss() ? HEALTHY : AT_RISK;
    }
}
