package io.waystation.launcher.osgi;

import io.waystation.launcher.home.StartException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the jars in {@code bundles/<level>-<name>/} in installation order. */
final class BundleFiles {

    private static final Pattern DIRECTORY_NAME = Pattern.compile("(\\d{1,3})-[a-z-]+");

    /** A jar and the start level from its directory's name. */
    record BundleFile(Path jar, int level) {}

    private BundleFiles() {}

    static List<BundleFile> find(Path bundles) {
        List<BundleFile> found = new ArrayList<>();
        try (Stream<Path> directories = Files.list(bundles)) {
            for (Path directory : directories.filter(Files::isDirectory).toList()) {
                Matcher name = DIRECTORY_NAME.matcher(directory.getFileName().toString());
                if (!name.matches()) {
                    throw new StartException(
                            directory
                                    + ": a bundle directory must be named <start level>-<word>, for"
                                    + " example 30-waystation");
                }
                int level = Integer.parseInt(name.group(1));
                try (Stream<Path> jars = Files.list(directory)) {
                    jars.filter(jar -> jar.toString().endsWith(".jar"))
                            .forEach(jar -> found.add(new BundleFile(jar, level)));
                }
            }
        } catch (IOException e) {
            throw new StartException("Cannot read " + bundles + ": " + e, e);
        }
        found.sort(Comparator.comparingInt(BundleFile::level).thenComparing(BundleFile::jar));
        return found;
    }
}
