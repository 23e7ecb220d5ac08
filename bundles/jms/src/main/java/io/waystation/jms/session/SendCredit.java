package io.waystation.jms.session;

import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.link.Burst;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

import javax.jms.JMSException;

/**
 * The destinations to which a session may send non-persistent messages without waiting, because the
 * broker has just accepted one and has room for many more. Thread-safe.
 */
final class SendCredit {
    private static final Logger LOG = LoggerFactory.getLogger(SendCredit.class);
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int DESTINATIONS_MAX = 1_024;

    private final Map<JmsAddress, Long> grantedNs = new ConcurrentHashMap<>();
    private final Burst burst = new Burst();
    private final AtomicReference<@Nullable WireException> failure = new AtomicReference<>();

    /** A send's request for credit. */
    static final class Claim {
        final JmsAddress destination;

        /** Whether the session has that credit already, so that the send does not wait. */
        final boolean isCovered;

        private Claim(JmsAddress destination, boolean isCovered) {
            this.destination = destination;
            this.isCovered = isCovered;
        }
    }

    /** Returns null if the session sends too rarely to gain from credit. */
    @Nullable Claim claim(JmsAddress destination) {
        Long sinceNs = grantedNs.get(destination);
        boolean isCovered = sinceNs != null && System.nanoTime() - sinceNs < VALID_NS;
        return burst.count() || isCovered ? new Claim(destination, isCovered) : null;
    }

    void update(JmsAddress destination, boolean isGranted) {
        if (!isGranted) {
            grantedNs.remove(destination);
        } else if (grantedNs.put(destination, System.nanoTime()) == null
                && grantedNs.size() > DESTINATIONS_MAX) {
            grantedNs.clear();
        }
    }

    /** Keeps the failure of a send that has returned, unless an earlier one is not thrown yet. */
    void fail(@Nullable String messageId, JMSException cause) {
        String problem =
                "The earlier non-persistent send of "
                        + messageId
                        + " failed, and so may those after it: "
                        + cause.getMessage();
        if (failure.compareAndSet(null, BrokerErrors.errorOf(cause).exception(problem))) {
            LOG.warn("{}", problem);
        }
    }

    boolean hasFailure() {
        return failure.get() != null;
    }

    /** Throws such a failure, once. */
    void throwFailure() throws JMSException {
        WireException earlier = failure.getAndSet(null);
        if (earlier != null) {
            throw BrokerErrors.toException(earlier);
        }
    }
}
