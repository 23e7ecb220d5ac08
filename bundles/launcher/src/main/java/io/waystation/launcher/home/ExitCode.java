package io.waystation.launcher.home;

/** Exit codes that scripts rely on. */
public final class ExitCode {

    public static final int OK = 0;
    public static final int FAILED = 1;
    public static final int BAD_USAGE = 2;
    public static final int ALREADY_RUNNING = 3;

    private ExitCode() {}
}
