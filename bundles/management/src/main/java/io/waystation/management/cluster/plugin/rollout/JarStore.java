package io.waystation.management.cluster.plugin.rollout;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.plugin.PluginFile;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.Sha256;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * This node's copies of plugin jars, named by their SHA-256, from which other nodes download them.
 * Thread-safe; its methods block, and throw a {@link ManagementException} (FAILED).
 */
final class JarStore {

    /** Small, because the same connection carries replication and heartbeats. */
    private static final int CHUNK_BYTES = 256 << 10;

    /** How long an unused file is kept. An upload is stored before the catalog names it. */
    private static final Duration UNUSED_AGE_MAX = Duration.ofMinutes(10);

    private static final Pattern SHA256 = Pattern.compile("[0-9a-f]{64}");

    record Range(String sha256, long offset) {}

    /** A part of a jar in Base64. It is shorter than {@link #CHUNK_BYTES} only at the end. */
    record Chunk(String bytes) {}

    private final Path directory;
    private final NodeCall<Range, Chunk> read;

    /** Creates a store that exchanges jars with the other nodes' stores of the same name. */
    JarStore(String name, Path directory) {
        read = new NodeCall<>(name + ".read", Range.class, Chunk.class, Duration.ofSeconds(15));
        this.directory = directory;
    }

    /** Lets the other nodes download from this store. */
    void serve(NodeCalls calls) {
        calls.serve(read, this::read);
    }

    Path path(String sha256) {
        if (!SHA256.matcher(sha256).matches()) {
            throw Reason.INVALID.because("PLUGIN_HASH", "Not a SHA-256 hash: {0}", sha256);
        }
        return directory.resolve(sha256);
    }

    /** Returns the complete jars. */
    List<Path> list() throws IOException {
        if (Files.notExists(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(
                            file -> SHA256.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted()
                    .toList();
        }
    }

    /** Stores a jar, unless its content differs from the hash. */
    void put(String sha256, DurableFiles.Content content) {
        Path target = path(sha256);
        // The name is unique, because an upload and a download of one jar can overlap.
        Path part = directory.resolve(UUID.randomUUID() + ".part");
        try {
            createDirectory();
            DurableFiles.replace(part, content);
            if (!Sha256.hex(part).equals(sha256)) {
                Files.delete(part);
                throw Reason.FAILED.because(
                        "PLUGIN_COPY_DAMAGED", "The copy of the jar is damaged");
            }
            DurableFiles.move(part, target);
        } catch (IOException e) {
            throw Rejection.PLUGIN_NOT_WRITTEN.exception(e).causedBy(e);
        }
    }

    private void createDirectory() throws IOException {
        if (Files.notExists(directory)) {
            Files.createDirectories(directory);
            DurableFiles.fsync(directory.resolve(".."));
            DurableFiles.fsync(directory.resolve("../.."));
        }
    }

    /** Makes sure that this node has an intact copy, from the first of the nodes that has one. */
    void fetch(String sha256, NodeCalls calls, Collection<String> nodes) {
        if (refresh(sha256)) {
            return;
        }
        List<String> problems = new ArrayList<>();
        for (String node : nodes) {
            try {
                put(sha256, file -> download(calls, node, sha256, Channels.newOutputStream(file)));
                return;
            } catch (ManagementException e) {
                problems.add(node + ": " + e.getMessage());
            }
        }
        throw Reason.FAILED.because(
                "PLUGIN_JAR_UNAVAILABLE", "No other node can supply the jar {0}", problems);
    }

    /** Returns whether the copy is intact, and protects it from {@link #retain} for a while. */
    private boolean refresh(String sha256) {
        try {
            Files.setLastModifiedTime(path(sha256), FileTime.from(Instant.now()));
            return Sha256.hex(path(sha256)).equals(sha256);
        } catch (IOException e) {
            return false;
        }
    }

    private void download(NodeCalls calls, String node, String sha256, OutputStream out)
            throws IOException {
        for (long offset = 0; offset <= PluginFile.BYTES_MAX; offset += CHUNK_BYTES) {
            Chunk chunk = calls.call(node, read, new Range(sha256, offset));
            byte[] bytes = Base64.getDecoder().decode(chunk.bytes());
            out.write(bytes);
            if (bytes.length < CHUNK_BYTES) {
                return;
            }
        }
    }

    private Chunk read(Range range) {
        try (InputStream in = Files.newInputStream(path(range.sha256()))) {
            in.skipNBytes(range.offset());
            return new Chunk(Base64.getEncoder().encodeToString(in.readNBytes(CHUNK_BYTES)));
        } catch (IOException e) {
            throw Reason.FAILED.because("PLUGIN_NO_COPY", "It has no readable copy").causedBy(e);
        }
    }

    /** Deletes all other files, except recent ones. */
    void retain(Set<String> hashes) throws IOException {
        retain(hashes, Instant.now().minus(UNUSED_AGE_MAX));
    }

    void deleteAll() throws IOException {
        retain(Set.of(), Instant.MAX);
    }

    private void retain(Set<String> hashes, Instant oldest) throws IOException {
        if (Files.notExists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                if (!hashes.contains(String.valueOf(file.getFileName()))
                        && Files.getLastModifiedTime(file).toInstant().isBefore(oldest)) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
