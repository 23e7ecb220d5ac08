package io.waystation.system;

import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;
import io.waystation.system.server.TestData;

import org.jspecify.annotations.Nullable;

/**
 * The server that test classes share. Tests isolate themselves with unique topic and group names.
 * Thread-safe.
 */
final class SharedServer {
    private static @Nullable MessageServer shared;

    private SharedServer() {}

    /** Returns the server, which starts on first use and stops when the JVM exits. */
    static synchronized MessageServer get() {
        MessageServer running = shared;
        if (running == null) {
            running = ServerKind.chosen().create(ServerSettings.defaults().withoutConsole());
            TestData.keep(running.directory());
            running.start();
            shared = running;
        }
        return running;
    }
}
