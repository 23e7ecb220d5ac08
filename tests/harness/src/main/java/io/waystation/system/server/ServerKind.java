package io.waystation.system.server;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The servers that the tests can be run on. */
public enum ServerKind {
    /** The node under test, from the installed tree. */
    WAYSTATION,
    /** Apache RocketMQ 5.5.0: what it does is right by definition. */
    ROCKETMQ;

    /** The kind that {@code -Dserver=waystation|rocketmq} names; Waystation by default. */
    public static ServerKind chosen() {
        String name = System.getProperty("server", "waystation");
        for (ServerKind kind : values()) {
            if (kind.name().equalsIgnoreCase(name)) {
                return kind;
            }
        }
        throw new IllegalArgumentException(
                "-Dserver=" + name + ": neither waystation nor rocketmq");
    }

    /** A server with an empty data folder, not started. */
    public MessageServer create(ServerSettings settings) {
        return create(settings, emptyFolder());
    }

    /** A server with this data folder, not started. */
    public MessageServer create(ServerSettings settings, Path folder) {
        return switch (this) {
            case WAYSTATION -> new WaystationServer(folder, settings);
            case ROCKETMQ -> new RocketMqServer(folder, settings);
        };
    }

    /** Creates a directory that {@link TestData} deletes when the test class has passed. */
    public Path emptyFolder() {
        String prefix = name().toLowerCase(Locale.ROOT) + "-";
        try {
            return TestData.register(
                    Files.createTempDirectory(
                            Files.createDirectories(Locations.servers()), prefix));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
