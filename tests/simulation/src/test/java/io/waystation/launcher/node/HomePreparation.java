package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;

import java.io.IOException;

/**
 * Gives tests in other packages access to the launcher's startup step that restores a requested
 * backup into a node's home directory.
 */
public final class HomePreparation {
    private HomePreparation() {}

    public static void run(Home home, Settings settings) throws IOException {
        PendingRestore.runIfRequested(home, settings);
    }
}
