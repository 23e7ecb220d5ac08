package io.waystation.bridge.activemq;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;

/**
 * The files of one import. A path in one of them only selects a given file by its last part, and is
 * never opened. Not thread-safe.
 */
final class GivenFiles {
    private static final String MAIN = "activemq.xml";

    private final Map<String, byte[]> files;
    private final Set<String> unused;

    GivenFiles(Map<String, byte[]> files) {
        this.files = files;
        unused = new LinkedHashSet<>(files.keySet());
    }

    static ManagementException invalid(String file, int line, Text problem) {
        return Reason.INVALID.because(
                "ACTIVEMQ_AT_LINE", "{0}, line {1}: {2}", file, line, problem);
    }

    /** Returns the file name at the end of a path or a Spring resource. */
    static String nameOf(String location) {
        return location.strip().replaceFirst("(?s).*[/\\\\:}]", "");
    }

    /** Returns {@code activemq.xml}, or else the first XML file, or else the first file. */
    String main() {
        return files.containsKey(MAIN)
                ? MAIN
                : files.keySet().stream()
                        .filter(name -> name.endsWith(".xml"))
                        .findFirst()
                        .orElseGet(() -> files.keySet().iterator().next());
    }

    /** Returns the names of the files that have not been read. */
    Set<String> unused() {
        return unused;
    }

    boolean has(String name) {
        return files.containsKey(name);
    }

    Element xml(String name) {
        return XmlReader.read(name, bytes(name));
    }

    /** Decodes a file as ActiveMQ decodes its properties files. */
    String text(String name) {
        return new String(bytes(name), StandardCharsets.ISO_8859_1);
    }

    Map<String, String> properties(String name) {
        Properties loaded = new Properties();
        try {
            loaded.load(new StringReader(text(name)));
        } catch (IOException | IllegalArgumentException e) {
            throw Reason.INVALID
                    .because("ACTIVEMQ_PROPERTIES", "{0} cannot be read: {1}", name, Text.of(e))
                    .causedBy(e);
        }
        Map<String, String> values = new TreeMap<>();
        loaded.stringPropertyNames().forEach(key -> values.put(key, loaded.getProperty(key)));
        return values;
    }

    /** Returns the line of each key of a properties file, except for keys with escapes. */
    Map<String, Integer> linesOfKeys(String name) {
        Map<String, Integer> numbers = new HashMap<>();
        List<String> lines = text(name).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            numbers.put(lines.get(i).strip().split("[=:\\s]", 2)[0], i + 1);
        }
        return numbers;
    }

    private byte[] bytes(String name) {
        unused.remove(name);
        return Objects.requireNonNull(files.get(name));
    }
}
