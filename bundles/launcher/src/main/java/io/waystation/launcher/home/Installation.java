package io.waystation.launcher.home;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The installation directory, which a running node only reads.
 *
 * @param root the absolute path of the directory
 */
public record Installation(Path root) {

    /** The system property that names the installation directory; set by {@code bin/waystation}. */
    static final String PROPERTY = "waystation.install";

    public static Installation find() {
        String root = System.getProperty(PROPERTY);
        if (root == null) {
            throw new StartException(
                    "The system property "
                            + PROPERTY
                            + " is not set: start the node with bin/waystation, which sets it");
        }
        Installation installation = new Installation(Path.of(root).toAbsolutePath().normalize());
        if (!Files.isDirectory(installation.bundles())) {
            throw new StartException(
                    installation.bundles() + " is missing: the installation is not complete");
        }
        return installation;
    }

    Path etc() {
        return root.resolve("etc");
    }

    public Path bundles() {
        return root.resolve("bundles");
    }

    public Path plugins() {
        return root.resolve("plugins");
    }

    public Path optionalPlugins() {
        return root.resolve("optional-plugins");
    }

    /**
     * Returns the start script of the currently installed release, which may be newer than the
     * running one.
     */
    public Path script() {
        return Path.of(System.getProperty("waystation.current", root.toString()))
                .resolve("bin")
                .resolve("waystation");
    }

    /** Returns the command line that runs a node in the foreground. */
    public List<String> runCommand(Home home, Map<String, String> overrides) {
        List<String> line =
                new ArrayList<>(
                        List.of(script().toString(), "run", "--home", home.root().toString()));
        overrides.forEach((key, value) -> line.addAll(List.of("-D", key + "=" + value)));
        return line;
    }
}
