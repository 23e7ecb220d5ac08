package io.waystation.nameserver;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.internal.file.DurableFiles;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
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
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file behind {@link KvConfig}: a header line, then one line per entry with the URL-encoded
 * namespace, key and value, separated by spaces.
 */
record KvFile(Path path) {
    private static final String HEADER = "waystation-kv 1";
    private static final Pattern LINE = Pattern.compile("[!-~]+ [!-~]+ [!-~]+");

    record Key(String namespace, String key) {}

    /**
     * The result of reading the file: the valid entries, and whether the file was corrupt, in which
     * case other entries may have been lost.
     */
    record Content(Map<Key, String> entries, boolean isDamaged) {}

    /**
     * Reads the entries. A corrupt file does not prevent the name server from starting: it is
     * backed up to {@link #damagedCopy} and then rewritten with only its valid lines.
     *
     * @throws WaystationException if the file is inaccessible or was written by a newer release
     */
    Content read() {
        if (Files.notExists(path)) {
            return new Content(Map.of(), false);
        }
        try {
            byte[] bytes = Files.readAllBytes(path);
            Content content = parse(new String(bytes, ISO_8859_1).lines().toList());
            if (content.isDamaged) {
                DurableFiles.replace(damagedCopy(), bytes);
                write(content.entries);
            }
            return content;
        } catch (IOException e) {
            throw new WaystationException(
                    Category.ERROR,
                    "Failed to load %s: %s. Check its permissions and the disk.".formatted(path, e),
                    e);
        }
    }

    Path damagedCopy() {
        return path.resolveSibling(path.getFileName() + ".damaged");
    }

    private Content parse(List<String> lines) {
        String header = lines.isEmpty() ? "" : lines.getFirst();
        boolean isDamaged = !header.equals(HEADER);
        if (isDamaged && header.matches("waystation-kv [1-9][0-9]*")) {
            throw new WaystationException(
                    Category.ERROR,
                    path + " was written by a newer release. Install that release on this node.");
        }
        Map<Key, String> entries = new HashMap<>();
        for (String line : lines.stream().skip(1).toList()) {
            List<String> fields = fields(line);
            if (fields.isEmpty()) {
                isDamaged = true;
            } else {
                entries.put(new Key(fields.get(0), fields.get(1)), fields.get(2));
            }
        }
        return new Content(entries, isDamaged);
    }

    /**
     * Parses a line into namespace, key and value. Returns an empty list if the line is invalid.
     */
    private static List<String> fields(String line) {
        try {
            return LINE.matcher(line).matches()
                    ? Stream.of(line.split(" ")).map(f -> URLDecoder.decode(f, UTF_8)).toList()
                    : List.of();
        } catch (IllegalArgumentException invalidEscape) {
            return List.of();
        }
    }

    /**
     * Replaces the file with the given entries.
     *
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
