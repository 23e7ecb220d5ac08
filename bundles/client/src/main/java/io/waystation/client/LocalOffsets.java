package io.waystation.client;

import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The offsets of a broadcasting consumer, which brokers do not store. They are kept in memory and
 * optionally in a file. The file has one line per queue with the topic, broker group, queue id and
 * offset, separated by spaces. Thread-safe, except that calls of {@link #write} must not overlap.
 */
final class LocalOffsets {

    private static final Logger LOG = LoggerFactory.getLogger(Consumer.class);
    private static final int FIELDS = 4;

    private final Map<MessageQueue, Long> offsets = new ConcurrentHashMap<>();
    private final @Nullable Path file;
    private volatile boolean changed;

    /**
     * Loads the offset file if it exists.
     *
     * @throws IllegalArgumentException if the file is malformed or unreadable
     */
    LocalOffsets(@Nullable Path file) {
        this.file = file;
        if (file != null && Files.exists(file)) {
            try {
                Files.readAllLines(file, StandardCharsets.UTF_8).forEach(this::read);
            } catch (IOException | IllegalArgumentException e) {
                throw new IllegalArgumentException(
                        file + " does not hold the offsets of a consumer: " + e, e);
            }
        }
    }

    private void read(String line) {
        String[] fields = line.split(" ", -1);
        if (fields.length != FIELDS) {
            throw new IllegalArgumentException("'" + line + "'");
        }
        offsets.put(
                new MessageQueue(fields[0], fields[1], Integer.parseInt(fields[2])),
                Long.parseLong(fields[3]));
    }

    OptionalLong get(MessageQueue queue) {
        Long offset = offsets.get(queue);
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    void put(MessageQueue queue, long offset) {
        offsets.put(queue, offset);
        changed = true;
    }

    /**
     * Rewrites the offset file if an offset has changed. A failed write is retried on the next
     * call.
     */
    void write() {
        if (file == null || !changed) {
            return;
        }
        changed = false;
        List<String> lines = new ArrayList<>();
        offsets.forEach((queue, offset) ->
                lines.add(
                        String.join(
                                " ",
                                queue.topic(),
                                queue.brokerName(),
                                Integer.toString(queue.queueId()),
                                Long.toString(offset))));
        Path next = file.resolveSibling(file.getFileName() + ".new");
        try {
            Files.write(next, lines, StandardCharsets.UTF_8);
            // Fsync the new file before it replaces the old one. Otherwise a power failure could
            // leave an empty offset file, and the consumer would skip its backlog.
            try (RandomAccessFile written = new RandomAccessFile(next.toFile(), "rw")) {
                written.getFD().sync();
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            changed = true;
            LOG.warn("failed to save offsets to {}: {}", file, e.toString());
        }
    }
}
