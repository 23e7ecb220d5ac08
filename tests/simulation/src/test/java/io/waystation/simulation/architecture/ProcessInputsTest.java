package io.waystation.simulation.architecture;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the system properties and environment variables that the product reads, so that no switch
 * for tests joins them. A test passes what it needs as a setting, a parameter or a service. A read
 * whose name is not a constant is listed by its class.
 */
final class ProcessInputsTest {
    private static final Pattern PROPERTY =
            Pattern.compile(
                    "(?:System(?:\\.|::)getPropert(?:y|ies)|Boolean(?:\\.|::)getBoolean"
                            + "|Integer(?:\\.|::)getInteger|Long(?:\\.|::)getLong"
                            + "|(?:context|container)(?:\\(\\))?\\.getProperty)"
                            + "(?:\\(\\s*([^,)]*))?");
    private static final Pattern VARIABLE =
            Pattern.compile("System(?:\\.|::)getenv(?:\\(\\)\\s*\\.get\\w*)?(?:\\(\\s*([^,)]*))?");

    /** A search for these is much faster than the patterns. */
    private static final List<String> METHODS =
            List.of("getPropert", "getBoolean", "getInteger", "getLong", "getenv");

    /** Reaches {@code src/main} of a module within a module. */
    private static final int MODULE_DEPTH = 4;

    private static final String PROPERTIES =
            """
            in Build
            in DriverProperties
            in Main
            in NodeReleases
            in Releases
            java.home
            java.io.tmpdir
            java.specification.version
            java.vm.name
            os.arch
            os.name
            os.version
            sun.net.inetaddr.ttl
            user.home
            user.name
            waystation.current
            waystation.ignoredProperties
            waystation.install
            waystation.installation
            waystation.startedMs
            waystation.terminal
            """;

    private static final String VARIABLES =
            """
            CACHE_DIRECTORY
            PATH
            WAYSTATION_CONSOLE_URL_FILE
            WAYSTATION_INSTALLATION
            in EnvironmentSetup
            in Main
            in RootCommand
            in RotationJob
            in SetupCommand
            in TransportComponent
            """;

    @Test
    void theProductReadsOnlyTheListedSystemProperties() throws IOException {
        assertEquals(new TreeSet<>(PROPERTIES.lines().toList()), namesRead(PROPERTY));
    }

    @Test
    void theProductReadsOnlyTheListedEnvironmentVariables() throws IOException {
        assertEquals(new TreeSet<>(VARIABLES.lines().toList()), namesRead(VARIABLE));
    }

    private static Set<String> namesRead(Pattern read) throws IOException {
        Set<String> names = new TreeSet<>();
        for (Path file : productSources()) {
            String source = Files.readString(file);
            if (METHODS.stream().anyMatch(source::contains)) {
                read.matcher(source)
                        .results()
                        .forEach(call -> names.add(nameOf(call.group(1), file, source)));
            }
        }
        return names;
    }

    private static String nameOf(String argument, Path file, String source) {
        if (argument != null && argument.matches("\"[^\"]*\"")) {
            return argument.replace("\"", "");
        }
        if (argument != null && argument.matches("[A-Z_]+")) {
            Matcher constant =
                    Pattern.compile("String " + argument + " =\\s*\"([^\"]*)\";").matcher(source);
            if (constant.find()) {
                return constant.group(1);
            }
        }
        return "in " + file.getFileName().toString().replace(".java", "");
    }

    private static List<Path> productSources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String parent : List.of("bundles", "plugins", "webapp")) {
            try (Stream<Path> paths = Files.walk(Locations.root().resolve(parent), MODULE_DEPTH)) {
                for (Path main : paths.filter(path -> path.endsWith("src/main")).toList()) {
                    try (Stream<Path> files = Files.walk(main)) {
                        files.filter(file -> file.toString().endsWith(".java"))
                                .forEach(sources::add);
                    }
                }
            }
        }
        return sources;
    }
}
