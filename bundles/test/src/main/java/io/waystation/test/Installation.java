package io.waystation.test;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.Paths;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;

/** Finds the program {@code bin/waystation}. Stateless. */
final class Installation {
    private static final String PROPERTY = "waystation.installation";
    private static final String VARIABLE = "WAYSTATION_INSTALLATION";
    private static final String PROGRAM = "bin/waystation";

    private Installation() {}

    static Path findProgram() {
        if (!System.getProperty("os.name").equals("Linux")) {
            throw new IllegalStateException(
                    "Waystation's nodes run only on Linux. Use WaystationContainer on this system");
        }
        String named = System.getProperty(PROPERTY, System.getenv().getOrDefault(VARIABLE, ""));
        if (!named.isEmpty()) {
            Path path = Paths.get(named).toAbsolutePath();
            Path program = (Files.isRegularFile(path) ? unpack(path) : path).resolve(PROGRAM);
            if (!Files.isExecutable(program)) {
                throw new IllegalStateException(
                        path + " is neither an installation of Waystation nor its .tar.gz");
            }
            return program;
        }
        String directories =
                System.getenv().getOrDefault("PATH", "")
                        + ":/usr/lib/waystation/bin:/opt/waystation/bin";
        return Arrays.stream(directories.split(File.pathSeparator, -1))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> Paths.get(directory, "waystation"))
                .filter(program -> Files.isRegularFile(program) && Files.isExecutable(program))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException(
                                "Waystation is not installed. Install its package, or name"
                                        + " its directory or .tar.gz in the system property "
                                        + PROPERTY
                                        + " or the variable "
                                        + VARIABLE));
    }

    /** Unpacks an archive into the user's cache once, and returns its top directory. */
    private static Path unpack(Path archive) {
        try {
            Path cache =
                    Files.createDirectories(
                            Paths.get(
                                    System.getProperty("user.home"), ".cache", "waystation-test"));
            Path target =
                    cache.resolve(
                            archive.getFileName()
                                    + "-"
                                    + Files.size(archive)
                                    + "-"
                                    + Files.getLastModifiedTime(archive).toMillis());
            if (Files.notExists(target)) {
                extract(archive, Files.createTempDirectory(cache, "unpacking-"), target);
            }
            return target;
        } catch (IOException e) {
            throw new IllegalStateException("Cannot unpack " + archive + ": " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while unpacking " + archive, e);
        }
    }

    private static void extract(Path archive, Path temporary, Path target)
            throws IOException, InterruptedException {
        try {
            int code =
                    run(
                            "tar",
                            "-xzf",
                            archive.toString(),
                            "--strip-components=1",
                            "-C",
                            temporary.toString());
            if (code != 0) {
                throw new IOException("tar exited with " + code);
            }
            Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            int unused = run("rm", "-rf", temporary.toString());
            // Another JVM may have unpacked it meanwhile.
            if (Files.notExists(target)) {
                throw e;
            }
        }
    }

    private static int run(String... command) throws IOException, InterruptedException {
        return new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start()
                .waitFor();
    }
}
