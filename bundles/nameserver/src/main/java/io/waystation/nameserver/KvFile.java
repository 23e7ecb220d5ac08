package io.waystation.nameserver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.file.DurableFiles;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file behind {@link KvConfig}: a header line, then one line per entry with the URL-encoded
 * namespace, key and value, separated by spaces.
 */
record KvFile(Path path) {
    private static final String HEADER = "waystation-kv 1";

    record Key(String namespace, String key) {}

    /**
     * @throws WaystationException if the file exists but cannot be read
     */
    Map<Key, String> read() {
        try {
            return Files.notExists(path) ? Map.of() : parse(Files.readAllLines(path));
        } catch (IOException | IllegalArgumentException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "Failed to read %s: %s. Copy it from another name server, or delete it."
                            .formatted(path, e.getMessage()),
                    e);
        }
    }

    private static Map<Key, String> parse(List<String> lines) throws IOException {
        if (lines.isEmpty() || !lines.getFirst().equals(HEADER)) {
            throw new IOException("the first line is not '" + HEADER + "'");
        }
        Map<Key, String> entries = new HashMap<>();
        for (int i = 1; i < lines.size(); i++) {
            List<String> fields =
                    Stream.of(lines.get(i).split(" ", -1))
                            .map(field -> URLDecoder.decode(field, UTF_8))
                            .toList();
            if (fields.size() != 3) {
                throw new IOException("line " + (i + 1) + " does not have three fields");
            }
            entries.put(new Key(fields.get(0), fields.get(1)), fields.get(2));
        }
        return entries;
    }

    /**
     * @throws WireException if the file cannot be replaced
     */
    void write(Map<Key, String> entries) {
        StringBuilder text = new StringBuilder(HEADER).append('\n');
        entries.forEach((name, value) -> text.append(line(name.namespace, name.key, value)));
        try {
            DurableFiles.replace(path, text.toString());
        } catch (IOException e) {
            throw new WireException(
                    ResponseCode.SYSTEM_ERROR, "failed to store the configuration: " + e);
        }
    }

    private static String line(String... fields) {
        return Stream.of(fields)
                .map(field -> URLEncoder.encode(field, UTF_8))
                .collect(Collectors.joining(" ", "", "\n"));
    }
}
