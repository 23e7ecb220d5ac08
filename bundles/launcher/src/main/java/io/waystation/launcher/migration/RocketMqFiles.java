package io.waystation.launcher.migration;

import io.waystation.importer.AclReader;
import io.waystation.importer.ImportPlan;
import io.waystation.importer.LiteralYaml;
import io.waystation.importer.MetadataReader;
import io.waystation.launcher.config.SettingsFile;
import io.waystation.launcher.home.ConfigurationException;
import io.waystation.launcher.host.FileErrors;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Finds and decodes RocketMQ's files, and passes each to its reader. Stateless. */
final class RocketMqFiles {

    private static final int BYTES_MAX = 32 << 20;
    private static final List<String> DIRECTORIES =
            List.of("", "conf", "conf/acl", "acl", "config", "store/config");
    private static final List<String> NAMES =
            List.of("broker.conf", "plain_acl.yml", "topics.json", "subscriptionGroup.json");

    private RocketMqFiles() {}

    /**
     * Reads the given files. In a directory, reads the files that have RocketMQ's standard names.
     *
     * @throws ConfigurationException naming every file that cannot be read
     */
    static ImportPlan read(List<Path> paths) {
        ImportPlan plan = new ImportPlan();
        List<String> problems = new ArrayList<>();
        // Read the topics file last, because the names in broker.conf are needed to recognize
        // RocketMQ's internal topics.
        List<Path> files =
                paths.stream()
                        .flatMap(path -> find(path).stream())
                        .sorted(Comparator.comparing(file -> extension(file).equals("json")))
                        .toList();
        for (Path file : files) {
            try {
                read(file, plan);
            } catch (IOException e) {
                problems.add(FileErrors.describe(e));
            } catch (IllegalArgumentException e) {
                problems.add(file + ": " + e.getMessage());
            }
        }
        if (!problems.isEmpty()) {
            throw new ConfigurationException(problems);
        }
        return plan;
    }

    private static void read(Path file, ImportPlan plan) throws IOException {
        String text = text(file);
        switch (extension(file)) {
            case "conf", "properties" -> new BrokerConfReader(plan).read(text);
            case "yml", "yaml" -> new AclReader(plan).read(LiteralYaml.parse(text));
            case "json" -> new MetadataReader(plan).read(text);
            default ->
                    throw new IllegalArgumentException(
                            "expected a .conf, .properties, .yml or .json file");
        }
    }

    private static List<Path> find(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        // Filter with notExists() so that inaccessible files stay in the list. Reading them then
        // reports the actual error.
        List<Path> found =
                DIRECTORIES.stream()
                        .map(path::resolve)
                        .filter(directory -> !Files.isRegularFile(directory))
                        .flatMap(directory -> NAMES.stream().map(directory::resolve))
                        .filter(file -> !Files.notExists(file))
                        .toList();
        if (found.isEmpty()) {
            throw new ConfigurationException(
                    List.of(path + " contains none of " + String.join(", ", NAMES)));
        }
        return found;
    }

    private static String extension(Path file) {
        String name = file.toString();
        return name.substring(name.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT);
    }

    /**
     * Reads a file as text. Names and values are ASCII, so comments in another encoding are
     * harmless.
     */
    private static String text(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IllegalArgumentException("larger than " + BYTES_MAX + " bytes");
            }
            String text = SettingsFile.text(bytes);
            if (text.indexOf(0) >= 0) {
                throw new IllegalArgumentException("not UTF-8 text; save the file as UTF-8");
            }
            return text;
        }
    }
}
