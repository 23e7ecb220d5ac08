package io.waystation.management.monitoring.notification;

import io.waystation.internal.file.DurableFiles;
import io.waystation.management.ManagementException;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.SecretFile;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Keeps an {@link Outbox} in a file and on the other nodes, so that it survives a restart and the
 * loss of the sending node. Failures are logged and not thrown, because alarms about a full disk or
 * a lost node must still be sent. Thread-safe.
 */
public final class OutboxCopies implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OutboxCopies.class);
    private static final long WRITE_WAIT_S = 2;

    /** The content of the file, and of both the request and the response. */
    record Content(List<Episode> episodes) {
        Content {
            episodes = List.copyOf(episodes);
            episodes.forEach(each -> Objects.requireNonNull(each.alarm()));
            episodes.forEach(each -> Objects.requireNonNull(each.delivered()));
        }
    }

    private final Outbox outbox = new Outbox();
    private final Path file;
    private final NodeCalls calls;
    private final NodeCall<Content, Content> call;
    private final Supplier<List<String>> peers;

    /**
     * Has a thread only during a write. One queued write suffices, as it reads the newest state.
     */
    private final ExecutorService writer =
            new ThreadPoolExecutor(
                    0,
                    1,
                    0,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(1),
                    Thread.ofPlatform().daemon().name("notification-outbox").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());

    /** What the file holds; null if it is damaged. */
    private volatile @Nullable List<Episode> written = List.of();

    /**
     * Loads the outbox, and serves it to the other nodes.
     *
     * @param receiver the type of receiver, which must have the same name in every release
     * @param peers supplies the other nodes
     */
    public OutboxCopies(
            String receiver, Path directory, NodeCalls calls, Supplier<List<String>> peers) {
        this.calls = calls;
        this.peers = peers;
        file = file(directory, receiver);
        call =
                new NodeCall<>(
                        "notifications." + receiver,
                        Content.class,
                        Content.class,
                        Duration.ofSeconds(3));
        load();
        calls.serve(
                call,
                request -> {
                    outbox.merge(request.episodes());
                    save();
                    return new Content(outbox.episodes());
                });
    }

    private static Path file(Path directory, String receiver) {
        return directory.resolve("notifications-" + receiver);
    }

    public Outbox outbox() {
        return outbox;
    }

    private void load() {
        try {
            if (Files.exists(file)) {
                outbox.merge(
                        JsonMappers.LENIENT.readValue(file.toFile(), Content.class).episodes());
                written = outbox.episodes();
            }
        } catch (IOException | RuntimeException e) {
            written = null;
            LOG.warn(
                    "Cannot read {}; notifications may be repeated or lost: {}",
                    file,
                    e.toString());
        }
    }

    /**
     * Merges the outbox with those of all reachable nodes, and saves it. Blocks up to 5 seconds.
     */
    public void synchronize() {
        List<String> reachable = peers.get().stream().filter(calls::isReachable).toList();
        calls.callAll(reachable, call, new Content(outbox.episodes()))
                .responses()
                .values()
                .forEach(copy -> outbox.merge(copy.episodes()));
        save();
    }

    /** Empties this node's outbox. Does not block. */
    public void clear() {
        outbox.clear();
        if (!List.of().equals(written)) {
            writer.execute(this::write);
        }
    }

    private void save() {
        if (outbox.episodes().equals(written)) {
            return;
        }
        Future<?> write = writer.submit(this::write);
        try {
            Object _ = write.get(WRITE_WAIT_S, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("Continuing before {} is written: {}", file, e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void write() {
        List<Episode> episodes = outbox.episodes();
        try {
            if (episodes.isEmpty()) {
                DurableFiles.delete(file);
            } else {
                SecretFile.write(
                        file, JsonMappers.LENIENT.writeValueAsBytes(new Content(episodes)));
            }
            written = episodes;
        } catch (IOException | ManagementException e) {
            LOG.warn("Failed to save the pending notifications: {}", e.getMessage());
        }
    }

    @Override
    public void close() {
        writer.shutdown();
        try {
            if (!writer.awaitTermination(WRITE_WAIT_S, TimeUnit.SECONDS)) {
                LOG.warn("{} is still being written at shutdown", file);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
