package io.waystation.launcher.cli;

/** Constants shared by the commands. */
public final class Commands {

    /** Interval at which a command polls another process. */
    public static final long POLL_INTERVAL_NS = 50_000_000;

    private Commands() {}
}
