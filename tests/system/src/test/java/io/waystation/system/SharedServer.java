package io.waystation.system;

import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.TestData;

import org.jspecify.annotations.Nullable;

/**
 * The server that test classes share; topics and groups with names of their own keep them apart.
 */
final class SharedServer {
    private static @Nullable MessageServer shared;

    private SharedServer() {}

    /** The running server, started on first use; ends with the JVM. */
    static synchronized MessageServer get() {
        MessageServer running = shared;
        if (running == null) {
            running = ServerKind.chosen().create(ServerSettings.defaults().withoutConsole());
            TestData.keep(running.folder());
            running.start();
            shared = running;
        }
        return running;
    }
}
