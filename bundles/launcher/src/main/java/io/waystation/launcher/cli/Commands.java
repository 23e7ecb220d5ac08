package io.waystation.launcher.cli;

import java.time.Duration;
import java.util.List;

/** Constants shared by the commands. */
public final class Commands {

    /** Interval at which a command polls another process. */
    public static final long POLL_INTERVAL_NS = 50_000_000;

    /**
     * How long to wait for a node to lock its home directory. A service manager returns before the
     * node's JVM has done so.
     */
    public static final Duration LAUNCH_TIMEOUT = Duration.ofSeconds(15);

    private Commands() {}

    /** Returns the warning for a result that omits broker groups. */
    static String omission(List<String> groups) {
        return "the result omits these broker groups, which have no master or do not respond: "
                + String.join(", ", groups);
    }
}
