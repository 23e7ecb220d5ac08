package io.waystation.wire.net;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps what peers cause from flooding the log: ten lines in a second, then a count. */
final class LogLimiter {

    private static final Logger LOG = LoggerFactory.getLogger(LogLimiter.class);
    private static final int LINES_MAX = 10;
    private static final long WINDOW_NS = 1_000_000_000L;

    private long windowStartNs = System.nanoTime();
    private int lines;
    private long suppressed;

    /** True if one more line may be written now. */
    synchronized boolean permits() {
        long nowNs = System.nanoTime();
        if (nowNs - windowStartNs >= WINDOW_NS) {
            windowStartNs = nowNs;
            lines = 0;
            long left = suppressed;
            suppressed = 0;
            if (left > 0) {
                LOG.warn(
                        "Suppressed {} more log lines about invalid requests or connections", left);
            }
        }
        if (lines == LINES_MAX) {
            suppressed++;
            return false;
        }
        lines++;
        return true;
    }
}
