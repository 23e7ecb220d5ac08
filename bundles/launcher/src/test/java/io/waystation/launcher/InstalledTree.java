package io.waystation.launcher;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;

/**
 * A minimal installation for tests: the freshly compiled launcher, the container bundles that the
 * build provides, and the test's own bundles. Its path contains a space and a plus sign.
 */
final class InstalledTree {

    private static final Path BUILT = Path.of("target", "installed tree+");

    private final Path root;

    private InstalledTree(Path root) {
        this.root = root;
    }

    /**
     * Creates an installation under {@code directory}, with {@code bundles} at Waystation's start
     * level.
     */
    static InstalledTree in(Path directory, List<Path> bundles) throws IOException {
        Path root = directory.resolve("installed tree+");
        copy(BUILT, root);
        copy(Path.of("../../appliance-config/etc"), root.resolve("etc"));
        Files.createDirectories(root.resolve("plugins"));
        Path script = Files.createDirectories(root.resolve("bin")).resolve("waystation");
        Files.copy(Path.of("src/main/bin/waystation"), script, StandardCopyOption.COPY_ATTRIBUTES);
        jar(Path.of("target/classes"), root.resolve("lib/waystation-launcher.jar"));
        Path bundleDirectory = Files.createDirectories(root.resolve("bundles/30-waystation"));
        for (Path bundle : bundles) {
            Files.copy(bundle, bundleDirectory.resolve(bundle.getFileName()));
        }
        return new InstalledTree(root);
    }

    Path root() {
        return root;
    }

    Path plugins() {
        return root.resolve("plugins");
    }

    /** Returns a process builder for a {@code waystation} command. */
    ProcessBuilder command(String... arguments) {
        List<String> command = new ArrayList<>();
        command.add(root.resolve("bin/waystation").toString());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path source : tree.toList()) {
                Path target = to.resolve(from.relativize(source).toString());
                if (Files.isDirectory(source)) {
                    Files.createDirectories(target);
                } else {
                    Files.copy(source, target);
                }
            }
        }
    }

    private static void jar(Path classes, Path target) throws IOException {
        try (OutputStream out = Files.newOutputStream(target);
                JarOutputStream jar = new JarOutputStream(out);
                Stream<Path> tree = Files.walk(classes)) {
            tree.filter(Files::isRegularFile)
                    .forEach(file -> {
                        try {
                            String name = classes.relativize(file).toString();
                            jar.putNextEntry(
                                    new JarEntry(
                                            name.replace(
                                                    FileSystems.getDefault().getSeparator(), "/")));
                            Files.copy(file, jar);
                        } catch (IOException e) {
                            throw new UncheckedIOException(e);
                        }
                    });
        }
    }
}
