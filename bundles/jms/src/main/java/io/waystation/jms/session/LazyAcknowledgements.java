package io.waystation.jms.session;

import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Request;

import org.jspecify.annotations.Nullable;

import java.util.function.Consumer;

import javax.jms.JMSException;

/**
 * A session's acknowledgements for which the application does not wait. They are sent in batches.
 * The prefetch bounds the unconfirmed ones, because a request for more messages follows them on the
 * connection. Guarded by the connection's mutex.
 */
final class LazyAcknowledgements {
    /** Which acknowledgements are sent at once. The others wait for the link's next tick. */
    enum Pace {
        /** None, because the second socket has made them safe. */
        SECURED(512),

        /** The last of a series, because the application expects that some may be lost. */
        DUPS_OK(64),

        /** Also each one that finds no earlier one in flight. */
        PROMPT(64);

        final int heldMax;

        Pace(int heldMax) {
            this.heldMax = heldMax;
        }
    }

    private final BrokerLink link;
    private final Pace pace;
    private final Consumer<JMSException> onFailure;
    private UnitOfWork held = new UnitOfWork();
    private @Nullable Request latest;

    LazyAcknowledgements(BrokerLink link, Pace pace, Consumer<JMSException> onFailure) {
        this.link = link;
        this.pace = pace;
        this.onFailure = onFailure;
    }

    /**
     * Acknowledges some deliveries.
     *
     * @param isLast whether no further acknowledgement is about to follow
     */
    void add(UnitOfWork unit, boolean isLast) {
        held.addDeliveriesOf(unit);
        if (held.deliveryCount() >= pace.heldMax
                || (isLast && pace != Pace.SECURED)
                || (pace == Pace.PROMPT && (latest == null || latest.isDone()))) {
            flush();
        } else {
            link.tickSoon();
        }
    }

    void flushIfSecured() {
        if (pace == Pace.SECURED) {
            flush();
        }
    }

    void flush() {
        if (held.isEmpty()) {
            return;
        }
        for (Request request : held.acknowledgeLazily(link)) {
            latest = request;
            request.whenDone(() -> reportFailure(request));
        }
        held = new UnitOfWork();
    }

    private void reportFailure(Request request) {
        try {
            request.await();
        } catch (JMSException e) {
            onFailure.accept(e);
        }
    }
}
