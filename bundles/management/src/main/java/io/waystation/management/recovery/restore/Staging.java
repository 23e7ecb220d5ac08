package io.waystation.management.recovery.restore;

import static io.waystation.management.core.state.JsonMappers.LENIENT;

import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.store.BackupAttachments;
import io.waystation.internal.store.BackupProgress;
import io.waystation.internal.store.BackupRestores;
import io.waystation.internal.store.BackupSettings;
import io.waystation.internal.store.StagedRestore;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.SecretFile;
import io.waystation.management.recovery.backup.repository.BackupCatalog;
import io.waystation.management.recovery.backup.repository.DirectoryTrees;
import io.waystation.management.recovery.transfer.NodeFiles;
import io.waystation.spi.Check;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * This node's {@link StagedRestore}. One thread writes and deletes its files. An order is kept only
 * in memory, because it contains the target's secrets, so a restart ends an incomplete staging.
 * Thread-safe.
 */
final class Staging implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Staging.class);
    private static final long THREAD_IDLE_S = 10;
    private static final long CLOSE_S_MAX = 10;

    private final RestoreParts node;
    private final StagedRestore files;
    private final ExecutorService thread =
            new ThreadPoolExecutor(
                    0,
                    1,
                    THREAD_IDLE_S,
                    TimeUnit.SECONDS,
                    new LinkedBlockingQueue<>(),
                    Thread.ofPlatform().daemon().name("restore-staging").factory());
    private final AtomicReference<@Nullable Job> current = new AtomicReference<>();

    /** Identifies a staged restore. It is stored in the file {@code ready} once all is durable. */
    record Ticket(String id, long number, List<String> nodes) {}

    /** A restore that is being staged, or has been. */
    static final class Job {
        final Ticket ticket;
        volatile RestoreStatus.Stage stage;
        volatile int percent;
        volatile Text failure = Text.EMPTY;

        private Job(Ticket ticket, RestoreStatus.Stage stage) {
            this.ticket = ticket;
            this.stage = stage;
        }
    }

    /** Loads a completely staged restore, and deletes an incomplete one. */
    Staging(RestoreParts node) {
        this.node = node;
        files = new StagedRestore(node.data());
        if (Files.exists(ready())) {
            try {
                current.set(
                        new Job(
                                LENIENT.readValue(Files.readAllBytes(ready()), Ticket.class),
                                RestoreStatus.Stage.READY));
            } catch (IOException e) {
                // Keep the files, because the restore may have been decided.
                LOG.error(
                        "Cannot read {}; check the disk and restart the node: {}",
                        ready(),
                        e.toString());
            }
        } else {
            thread.execute(this::deleteQuietly);
        }
    }

    private Path ready() {
        return files.directory().resolve("ready");
    }

    Optional<Job> job() {
        return Optional.ofNullable(current.get());
    }

    /**
     * Starts staging in the background, in place of any earlier restore.
     *
     * @throws ManagementException CONFLICT if this or a later restore has been ordered, or one is
     *     decided
     */
    synchronized void start(StagingOrder order) {
        RestoreRecord restore = order.restore();
        if (Files.exists(files.decided())
                || job().filter(job -> job.ticket.number() >= restore.number()).isPresent()) {
            throw new ManagementException(Reason.CONFLICT, RestoreAgent.IN_PROGRESS);
        }
        Job job =
                new Job(
                        new Ticket(restore.id(), restore.number(), order.nodes()),
                        RestoreStatus.Stage.COPYING);
        current.set(job);
        thread.execute(() -> run(job, order));
    }

    /** Stops a restore that has ended without a decision, and deletes its files. */
    synchronized void discard(Job job) {
        if (current.compareAndSet(job, null)) {
            thread.execute(this::deleteQuietly);
        }
    }

    /** Makes the next start install the staged files. */
    void decide(Job job) {
        SecretFile.write(files.decided(), job.ticket.id());
    }

    private void run(Job job, StagingOrder order) {
        try {
            delete(files.directory());
            Files.createDirectories(files.content().resolve("groups"));
            stageGroups(job, order);
            stageState(order);
            for (Path directory :
                    List.of(files.content().resolve("groups"), files.content(), node.data())) {
                DurableFiles.fsync(directory);
            }
            DurableFiles.replace(ready(), LENIENT.writeValueAsBytes(job.ticket));
            job.stage = RestoreStatus.Stage.READY;
            LOG.info("Restore {} is staged and verified on this node", job.ticket.id());
        } catch (IOException | RuntimeException e) {
            boolean isExplained =
                    e instanceof ManagementException || e instanceof WaystationException;
            job.failure = isExplained ? Text.of(e) : Text.plain(e.toString());
            LOG.warn("Restore {} was not staged: {}", job.ticket.id(), job.failure);
            deleteQuietly();
            job.stage = RestoreStatus.Stage.FAILED;
        }
    }

    private void stageGroups(Job job, StagingOrder order) throws IOException {
        List<RestorePreview.Group> hosted =
                order.plan().groups().stream()
                        .filter(group -> group.members().contains(node.self()))
                        .toList();
        // Each byte is downloaded, then verified.
        long total = Math.max(1, 2 * hosted.stream().mapToLong(RestorePreview.Group::bytes).sum());
        long[] done = {0, 0};
        BackupProgress progress =
                (bytes, _) -> {
                    Check.input(
                            job.equals(current.get()), "It was cancelled, or the node is stopping");
                    // The count starts again with each download and verification.
                    done[0] += bytes >= done[1] ? bytes - done[1] : bytes;
                    done[1] = bytes;
                    job.percent = (int) Math.min(99, 100 * done[0] / total);
                };
        Path scratch = files.directory().resolve("download");
        try (BackupCatalog catalog = node.catalog(order.target())) {
            catalog.hold(order.plan().backup());
            hosted.stream()
                    .map(RestorePreview.Group::base)
                    .filter(base -> !base.isEmpty())
                    .forEach(catalog::hold);
            for (RestorePreview.Group group : hosted) {
                Path backup =
                        catalog.fetch(
                                order.plan().backup(),
                                group.name(),
                                scratch.resolve("backup"),
                                progress);
                Path base =
                        group.base().isEmpty()
                                ? null
                                : catalog.fetch(
                                        group.base(),
                                        group.name(),
                                        scratch.resolve("base"),
                                        progress);
                long position =
                        node.require(node.stores().restores())
                                .restore(
                                        new BackupRestores.Request(
                                                backup,
                                                base,
                                                order.plan().untilMs(),
                                                group.nextPosition(),
                                                order.promotionMin()),
                                        files.content().resolve("groups").resolve(group.name()),
                                        progress);
                LOG.info("Staged group {} up to position {}", group.name(), position);
                delete(scratch);
            }
            if (order.hasAttachments()) {
                catalog.fetchAttachments(
                        order.plan().backup(), files.content().resolve(BackupAttachments.PENDING));
            }
        }
    }

    private void stageState(StagingOrder order) throws IOException {
        Path content = files.content();
        order.settings().write(content.resolve(BackupSettings.PENDING), "");
        NodeFiles.write(content, order.files());
        if (!order.tls().isEmpty()) {
            node.transport().tls().admin().stageRestore(order.tls(), content);
        }
        if (node.isStandalone()) {
            return;
        }
        node.require(node.stores().seeds())
                .write(
                        content,
                        order.topology(node.topology().current()),
                        order.plan().voters().stream().map(NodeId::new).toList());
        // The broker's stored placements override the members that its settings name.
        for (RestorePreview.Group group : order.plan().groups()) {
            DurableFiles.replace(
                    content.resolve("groups").resolve(group.name() + ".members"),
                    String.join("+", group.members()) + "\n");
        }
        DurableFiles.replace(
                content.resolve(StagedRestore.NEW_NODE),
                StagedRestore.ASSIGNED_ID + order.restore().id());
    }

    private void deleteQuietly() {
        try {
            delete(files.directory());
        } catch (IOException | UncheckedIOException e) {
            LOG.warn("Cannot delete {}: {}", files.directory(), e.toString());
        }
    }

    private void delete(Path directory) throws IOException {

        DurableFiles.delete(ready());
        DirectoryTrees.delete(directory);
    }

    /** Stops an incomplete staging. A complete one stays on disk. */
    @Override
    public void close() {
        current.set(null);
        thread.shutdown();
        try {
            if (!thread.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.warn("A restore is still being staged at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
