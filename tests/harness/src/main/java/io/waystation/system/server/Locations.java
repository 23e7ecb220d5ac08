package io.waystation.system.server;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Where things are in the source tree, found from where this class was loaded. */
public final class Locations {
    private Locations() {}

    /** Folder or jar of this module's classes. */
    public static Path ownClasses() {
        try {
            return Path.of(
                    Locations.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Top of the source tree. */
    public static Path root() {
        for (Path at = ownClasses(); at != null; at = parent(at)) {
            if (Files.exists(at.resolve("tests/system/pom.xml"))) {
                return at;
            }
        }
        throw new IllegalStateException("not inside the source tree: " + ownClasses());
    }

    /** Folder for what server processes write; emptied by {@code mvn clean}. */
    public static Path servers() {
        return root().resolve("tests/system/target/servers");
    }

    /** The installed tree that the installer module leaves. */
    public static Path installation() {
        return root().resolve("installer/target/waystation");
    }

    /** All jars of a published RocketMQ, as its own build file names them. */
    public static List<Path> rocketMqJars(String version) {
        Path folder = root().resolve("tests/system/rocketmq-" + version + "/target/lib");
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    folder + " is missing: build tests/system with its modules (mvn -am)", e);
        }
    }

    private static @Nullable Path parent(Path path) {
        return path.getParent();
    }
}
