import com.google.googlejavaformat.java.Main;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Formats every Java source of the tree ({@code write}), or fails if one is not formatted ({@code
 * check}). It skips the contents that an earlier run has found formatted.
 */
final class Format {
    private static final Path FORMATTED = Path.of("tests/format/target/formatted");

    public static void main(String[] args) throws Exception {
        if (!List.of("check", "write").contains(args[0])) {
            System.err.println("-Dformat must be 'check' or 'write'");
            System.exit(2);
        }
        Set<String> known =
                Set.copyOf(Files.exists(FORMATTED) ? Files.readAllLines(FORMATTED) : List.of());
        List<String> changed = new ArrayList<>();
        for (String source : sources()) {
            if (!known.contains(digest(source))) {
                changed.add(source);
            }
        }
        if (!changed.isEmpty()) {
            if (args[0].equals("write")) {
                // A string that one pass has wrapped is indented only by the next.
                format(changed, false);
                format(changed, false);
            }
            format(changed, true);
            List<String> digests = new ArrayList<>();
            for (String source : sources()) {
                digests.add(digest(source));
            }
            Files.write(FORMATTED, digests);
        }
        System.exit(0);
    }

    private static void format(List<String> files, boolean onlyChecks) throws Exception {
        List<String> arguments = new ArrayList<>(List.of("--aosp"));
        arguments.addAll(
                onlyChecks ? List.of("--dry-run", "--set-exit-if-changed") : List.of("--replace"));
        arguments.addAll(files);
        int exit =
                new Main(
                                new PrintWriter(System.out, true),
                                new PrintWriter(System.err, true),
                                System.in)
                        .format(arguments.toArray(String[]::new));
        if (exit != 0) {
            if (onlyChecks) {
                System.err.println(
                        "The files above are not formatted: run 'mvn -q -pl tests/format compile"
                                + " -Dformat=write'");
            }
            System.exit(exit);
        }
    }

    private static String digest(String source) throws Exception {
        byte[] content = Files.readAllBytes(Path.of(source));
        return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
    }

    private static List<String> sources() throws IOException {
        List<String> found = new ArrayList<>();
        for (String root : List.of("bundles", "plugins", "webapp", "installer", "tests")) {
            addSources(Path.of(root), found);
        }
        return found;
    }

    /** Does not enter the directories that other modules are writing meanwhile. */
    private static void addSources(Path directory, List<String> found) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (entry.toString().endsWith(".java")) {
                    found.add(entry.toString());
                } else if (Files.isDirectory(entry) && !entry.endsWith("target")) {
                    addSources(entry, found);
                }
            }
        }
    }
}
