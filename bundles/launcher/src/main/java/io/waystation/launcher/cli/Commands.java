package io.waystation.launcher.cli;

import io.waystation.launcher.Main;

import org.jspecify.annotations.Nullable;

/** What the commands share. */
public final class Commands {

    /** How often a command looks whether another process has got further. */
    public static final long LOOK_AGAIN_NS = 50_000_000;

    private Commands() {}

    /** The command line has set it before it calls a command. */
    public static Main main(@Nullable Main main) {
        if (main == null) {
            throw new IllegalStateException("not called by the command line");
        }
        return main;
    }
}
