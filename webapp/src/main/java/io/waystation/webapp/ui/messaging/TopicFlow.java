package io.waystation.webapp.ui.messaging;

import io.waystation.internal.call.TopicState;
import io.waystation.management.core.connect.Load;
import io.waystation.management.core.connect.Topic;
import io.waystation.webapp.ui.Status;

/** Whether a topic takes messages, the most urgent state first. */
enum TopicFlow {
    REFUSED(Status.ERROR),
    PARTLY_REFUSED(Status.WARNING),
    CLOSED(Status.WARNING),
    UNKNOWN(Status.NEUTRAL),
    FLOWING(Status.OK),
    IDLE(Status.NEUTRAL);

    private static final long RECENT_MS = 60_000;

    final Status status;

    TopicFlow(Status status) {
        this.status = status;
    }

    static TopicFlow of(Topic topic, TopicState state, Load load) {
        if (state.isRefused()) {
            return REFUSED;
        }
        if (!topic.writable() || topic.writeQueues() == 0) {
            return CLOSED;
        }
        if (System.currentTimeMillis() - state.lastRefusedAtMs() < RECENT_MS) {
            return PARTLY_REFUSED;
        }
        if (!state.isComplete() || load.perSecond() < 0) {
            return UNKNOWN;
        }
        return load.perSecond() > 0 ? FLOWING : IDLE;
    }
}
