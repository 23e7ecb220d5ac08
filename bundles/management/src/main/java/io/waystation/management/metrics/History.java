package io.waystation.management.metrics;

import io.waystation.management.Action;
import io.waystation.management.service.Operator;

/**
 * What was measured of the cluster, as this node has seen it since it has a console, for one
 * operator. Any thread.
 */
public final class History {

    private final Operator operator;
    private final HistoryStore store;

    public History(Operator operator, HistoryStore store) {
        this.operator = operator;
        this.store = store;
    }

    /** When the newest step of {@link #read} ends, ms since 1970: there is nothing new before. */
    public long endMs(Period period) {
        return operator.read(Action.SEE_CLUSTER, () -> newestEndMs(period));
    }

    private long newestEndMs(Period period) {
        Resolution resolution = period.resolution();
        long measuredMs = store.newestMs(resolution) + resolution.stepMs();
        return measuredMs - measuredMs % period.stepMs();
    }

    /** All lines of the last hour, day or month. */
    public Timeline read(Period period) {
        return operator.read(
                Action.SEE_CLUSTER,
                () ->
                        store.read(
                                period.resolution(),
                                newestEndMs(period) - period.steps() * period.stepMs(),
                                period.stepMs(),
                                period.steps()));
    }
}
