package io.waystation.management.core.state;

import io.waystation.controller.KeyValues;
import io.waystation.internal.file.DurableFiles;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Stores the image in {@code data/metadata}. A standalone node cannot fetch it again, so it writes
 * the same bytes to a spare file first. Not thread-safe.
 *
 * <p>The content of the {@link ChecksummedFile} is the revision (int64), then the documents, the
 * networks and the defaults. Each is a count (int32) of keys and values, which are a length (int32)
 * and UTF-8.
 */
public final class ImageFile implements ImageStorage {

    private final Path file;
    private final Path spare;
    private final boolean keepsSpare;
    private final DamageAlarms alarms;
    private final Set<Path> damaged = new HashSet<>();
    private boolean isIncomplete;

    public ImageFile(Path data, boolean keepsSpare, DamageAlarms alarms) {
        file = data.resolve("metadata");
        spare = data.resolve("metadata.spare");
        this.keepsSpare = keepsSpare;
        this.alarms = alarms;
    }

    @Override
    public Optional<MetadataImage> read() throws IOException {
        List<MetadataImage> intact =
                Stream.of(file, spare)
                        .filter(path -> !Files.notExists(path))
                        .flatMap(this::readOrReport)
                        .toList();
        if (intact.isEmpty() && !damaged.isEmpty()) {
            throw new IOException(file + " cannot be read");
        }
        isIncomplete = !intact.isEmpty() && intact.size() != (keepsSpare ? 2 : 1);
        return intact.stream().findFirst();
    }

    private Stream<MetadataImage> readOrReport(Path path) {
        try {
            DataInputStream in = ChecksummedFile.read(path);
            return Stream.of(
                    new MetadataImage(
                            new KeyValues(in.readLong(), readMap(in), List.of()),
                            readMap(in),
                            readMap(in)));
        } catch (IOException e) {
            damaged.add(path);
            alarms.raise(
                    path,
                    "cannot be read (%s), so users and settings come from %s. If accounts are missing, run 'waystation setup' or restore a backup with --settings"
                            .formatted(
                                    e.getMessage(),
                                    keepsSpare ? "the other copy" : "the controller"));
            return Stream.empty();
        }
    }

    private static Map<String, String> readMap(DataInputStream in) throws IOException {
        Map<String, String> values = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            values.put(readText(in), readText(in));
        }
        return values;
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    @Override
    public void write(MetadataImage image) throws IOException {
        if (keepsSpare) {
            replace(spare, image);
        }
        replace(file, image);
        if (!keepsSpare) {
            DurableFiles.delete(spare);
        }
        isIncomplete = false;
    }

    private void replace(Path path, MetadataImage image) throws IOException {
        // A standalone node's file may be the last copy, and merely have the wrong owner.
        if (keepsSpare && damaged.contains(path) && Files.exists(path)) {
            DurableFiles.move(path, path.resolveSibling(path.getFileName() + ".damaged"));
        }
        damaged.remove(path);
        ChecksummedFile.write(
                path,
                out -> {
                    out.writeLong(image.documents().revision());
                    writeMap(out, image.documents().values());
                    writeMap(out, image.networks());
                    writeMap(out, image.defaults());
                });
    }

    private static void writeMap(DataOutputStream out, Map<String, String> values)
            throws IOException {
        out.writeInt(values.size());
        for (Map.Entry<String, String> entry : values.entrySet()) {
            writeText(out, entry.getKey());
            writeText(out, entry.getValue());
        }
    }

    private static void writeText(DataOutputStream out, String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Override
    public boolean needsRewrite() {
        return isIncomplete;
    }
}
