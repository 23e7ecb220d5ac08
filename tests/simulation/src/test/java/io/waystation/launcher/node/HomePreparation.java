package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;

import java.io.IOException;

/**
 * Exposes {@link PendingRestore} to tests in other packages. The launcher runs that step at startup
 * if a restore from a backup was requested.
 */
public final class HomePreparation {
    private HomePreparation() {}

    public static void run(Home home, Settings settings) throws IOException {
        PendingRestore.runIfRequested(home, settings);
    }
}
