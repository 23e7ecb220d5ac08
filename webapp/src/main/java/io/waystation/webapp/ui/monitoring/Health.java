package io.waystation.webapp.ui.monitoring;

import io.waystation.management.resilience.ResilienceReport;
import io.waystation.webapp.ui.Status;

/** The overview's verdict, which combines current availability with the resilience check. */
enum Health {
    UNKNOWN(Status.NEUTRAL),
    CRITICAL(Status.ERROR),
    DEGRADED(Status.WARNING),
    /** Everything runs; the resilience check has no result yet. */
    RUNNING(Status.NEUTRAL),
    AT_RISK(Status.WARNING),
    ONE_NODE(Status.OK),
    ONE_ZONE(Status.OK),
    HEALTHY(Status.OK);

    final Status status;

    Health(Status status) {
        this.status = status;
    }

    /** Returns the verdict for a cluster in which everything runs. */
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
