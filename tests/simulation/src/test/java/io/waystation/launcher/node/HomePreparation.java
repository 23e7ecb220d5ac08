package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;

import java.io.IOException;

/** Runs the launcher's steps that precede the container's start, for tests in other packages. */
public final class HomePreparation {
    private HomePreparation() {}

    public static void run(Home home, Settings settings) throws IOException {
        PendingRestore.runIfRequested(home, settings);
    }
}
