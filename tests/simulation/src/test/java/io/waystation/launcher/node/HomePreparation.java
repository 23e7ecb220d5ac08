package io.waystation.launcher.node;

import io.waystation.launcher.config.Settings;
import io.waystation.launcher.home.Home;

import java.io.IOException;

/** Gives tests of other packages the launcher's steps before the container starts. */
public final class HomePreparation {
    private HomePreparation() {}

    public static void run(Home home, Settings settings) throws IOException {
        PendingRestore.carryOut(home, settings);
    }
}
