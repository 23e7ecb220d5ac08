package io.waystation.system;

import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.jspecify.annotations.Nullable;

/** A server with custom settings for one test class, started on first use. Thread-safe. */
public final class DedicatedServer implements AutoCloseable {
    private final ServerSettings settings;
    private @Nullable MessageServer running;

    public DedicatedServer(ServerSettings settings) {
        this.settings = settings;
    }

    public synchronized MessageServer get() {
        MessageServer server = running;
        if (server == null) {
            server = ServerKind.chosen().create(settings);
            server.start();
            running = server;
        }
        return server;
    }

    @Override
    public synchronized void close() {
        if (running != null) {
            running.close();
        }
    }
}
