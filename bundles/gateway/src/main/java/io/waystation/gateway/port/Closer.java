package io.waystation.gateway.port;

import io.waystation.gateway.session.Caller;
import io.waystation.wire.net.LogLimiter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Closes one connection for the node, and counts and logs why. Confined to its thread. */
final class Closer {
    private static final Logger LOG = LoggerFactory.getLogger(PluginConnection.class);

    private final Caller caller;
    private final PortCounts counts;
    private final LogLimiter logLimiter;
    private final Runnable abort;
    private boolean isCounted;

    Closer(Caller caller, PortCounts counts, LogLimiter logLimiter, Runnable abort) {
        this.caller = caller;
        this.counts = counts;
        this.logLimiter = logLimiter;
        this.abort = abort;
    }

    /** Logs the detail and closes the connection. */
    void reject(CloseReason reason, String detail) {
        announce(reason, detail);
        abort.run();
    }

    /** Logs and counts a close that follows. */
    void announce(CloseReason reason, String detail) {
        if (caller.channel().isOpen() && logLimiter.permits()) {
            LOG.warn("connection from {} closed: {}", caller.address(), detail);
        }
        count(reason);
    }

    void close(CloseReason reason) {
        count(reason);
        abort.run();
    }

    /** Counts a close that is about to happen. Only the first reason counts. */
    void count(CloseReason reason) {
        if (caller.channel().isOpen() && !isCounted) {
            isCounted = true;
            counts.countClose(reason);
        }
    }
}
