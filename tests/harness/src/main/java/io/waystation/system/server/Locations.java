package io.waystation.system.server;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Locates directories in the source tree, relative to this class's code source. */
public final class Locations {
    private Locations() {}

    /** Returns the directory or jar that contains this module's classes. */
    public static Path ownClasses() {
        try {
            return Path.of(
                    Locations.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the root of the source tree. */
    public static Path root() {
        for (Path at = ownClasses(); at != null; at = parent(at)) {
            if (Files.exists(at.resolve("tests/system/pom.xml"))) {
                return at;
            }
        }
        throw new IllegalStateException("not inside the source tree: " + ownClasses());
    }

    /** Returns the parent directory of the servers' data. {@code mvn clean} deletes it. */
    public static Path servers() {
        return root().resolve("tests/system/target/servers");
    }

    /** Returns the installation directory that the installer module builds. */
    public static Path installation() {
        return root().resolve("installer/target/waystation");
    }

    /**
     * Returns the jars of a published RocketMQ version, including the dependencies that its POM
     * declares.
     */
    public static List<Path> rocketMqJars(String version) {
        Path directory = root().resolve("tests/system/rocketmq-" + version + "/target/lib");
        try (Stream<Path> files = Files.list(directory)) {
            return files.sorted().toList();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    directory + " is missing: build tests/system with its modules (mvn -am)", e);
        }
    }

    private static @Nullable Path parent(Path path) {
        return path.getParent();
    }
}
