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

/** Finds the jars of {@code bundles/<level>-<word>/} in the order in which they are installed. */
final class BundleFiles {

    private static final Pattern FOLDER = Pattern.compile("(\\d{1,3})-[a-z-]+");

    /** A jar and the start level that its folder's name says. */
    record BundleFile(Path jar, int level) {}

    private BundleFiles() {}

    static List<BundleFile> find(Path bundles) {
        List<BundleFile> found = new ArrayList<>();
        try (Stream<Path> folders = Files.list(bundles)) {
            for (Path folder : folders.filter(Files::isDirectory).toList()) {
                Matcher name = FOLDER.matcher(folder.getFileName().toString());
                if (!name.matches()) {
                    throw new StartException(
                            folder
                                    + ": a bundle directory must be named <start level>-<word>, for"
                                    + " example 30-waystation");
                }
                int level = Integer.parseInt(name.group(1));
                try (Stream<Path> jars = Files.list(folder)) {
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
