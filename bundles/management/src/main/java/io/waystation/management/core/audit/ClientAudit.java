package io.waystation.management.core.audit;

import com.fasterxml.jackson.core.JsonProcessingException;

import io.waystation.internal.access.ClientChange;
import io.waystation.management.Change;
import io.waystation.management.core.state.JsonMappers;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Passes the brokers' audit entries to the audit store without blocking the brokers. The store may
 * open long after the brokers have started, or only on demand. Until it is open, entries are
 * spooled to a file. Thread-safe.
 *
 * <p>Entries that exceed the queue, spool or rate limit are dropped. The number of dropped entries
 * is written to the audit log instead.
 */
public final class ClientAudit implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientAudit.class);
    private static final int QUEUED_MAX = 4_096;
    private static final long SPOOL_BYTES_MAX = 16 << 20;
    private static final long THREAD_IDLE_S = 10;
    private static final long CLOSE_S_MAX = 10;
    private static final long ACTIVATION_DELAY_S = 60;
    private static final String ANONYMOUS = "(client)";

    private final Path spool;
    private final InstantSource clock;
    private final Runnable openStore;
    private final FailureBudget errors;
    private final ScheduledThreadPoolExecutor writer =
            new ScheduledThreadPoolExecutor(
                    1,
                    Thread.ofPlatform().daemon().name("client-audit").factory(),
                    new ThreadPoolExecutor.DiscardPolicy());
    private final AtomicLong dropped = new AtomicLong();
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final BlockingQueue<AuditEntry> queue = new LinkedBlockingQueue<>(QUEUED_MAX);
    private volatile @Nullable AuditStore store;

    /**
     * Creates the queue for the brokers' audit entries.
     *
     * @param openStore triggers the opening of the audit store, which leads to a call of {@link
     *     #attach}; invoked a minute after the first entry is spooled
     */
    public ClientAudit(Path dataDirectory, InstantSource clock, Runnable openStore) {
        spool = dataDirectory.resolve("client-audit.jsonl");
        this.clock = clock;
        this.openStore = openStore;
        errors = new FailureBudget(clock);
        writer.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        writer.setKeepAliveTime(THREAD_IDLE_S, TimeUnit.SECONDS);
        writer.allowCoreThreadTimeOut(true);
        if (Files.exists(spool)) {
            later(openStore);
        }
    }

    /** Queues an audit entry for a change that a client has requested from a broker. */
    public void add(ClientChange change) {
        boolean isApplied = change.error().isEmpty();
        AuditEntry entry =
                new AuditEntry(
                        clock.millis(),
                        change.accessKey().isEmpty() ? ANONYMOUS : "client:" + change.accessKey(),
                        change.address(),
                        "BROKER_" + change.action(),
                        change.target(),
                        "",
                        change.details(),
                        isApplied ? "done" : change.error());
        enqueue(entry, isApplied || errors.admit(change.address()));
    }

    /** Queues an audit entry for a setting that was edited by hand in a node's file. */
    public void addFileEdit(String node, Change edit) {
        enqueue(
                new AuditEntry(
                        clock.millis(),
                        "(settings file)",
                        node,
                        "EDIT_SETTINGS_FILE",
                        edit.target(),
                        edit.before(),
                        edit.after(),
                        "done"),
                true);
    }

    private void enqueue(AuditEntry entry, boolean isAdmitted) {
        if (isAdmitted && queue.offer(entry)) {
            if (isScheduled.compareAndSet(false, true)) {
                writer.execute(this::flush);
            }
        } else if (dropped.getAndIncrement() == 0) {
            later(this::reportDropped);
        }
    }

    /**
     * Moves the spooled entries to the given audit store, and writes subsequent entries directly to
     * it.
     */
    public void attach(AuditStore opened) {
        store = opened;
        writer.execute(this::flush);
    }

    /** Resumes spooling audit entries to the file. Called before the audit store closes. */
    public void detach() {
        store = null;
    }

    private void later(Runnable task) {
        Future<?> _ = writer.schedule(task, ACTIVATION_DELAY_S, TimeUnit.SECONDS);
    }

    private void reportDropped() {
        long count = dropped.getAndSet(0);
        if (count > 0) {
            write(
                    List.of(
                            new AuditEntry(
                                    clock.millis(),
                                    ANONYMOUS,
                                    "",
                                    "BROKER_RECORDS_DROPPED",
                                    "",
                                    "",
                                    "requests=" + count,
                                    "done")));
        }
    }

    private void flush() {
        isScheduled.set(false);
        List<AuditEntry> batch = new ArrayList<>();
        queue.drainTo(batch);
        write(batch);
    }

    private void write(List<AuditEntry> batch) {
        Deque<AuditEntry> left = new ArrayDeque<>(batch);
        AuditStore target = store;
        try {
            if (target != null) {
                replay(target);
                while (!left.isEmpty()) {
                    target.append(left.getFirst());
                    left.removeFirst();
                }
            }
        } catch (IOException | RuntimeException e) {
            LOG.warn("Failed to write to the audit log; spooling instead: {}", e.toString());
        }
        if (!left.isEmpty()) {
            spool(left);
        }
    }

    private void spool(Collection<AuditEntry> entries) {
        try {
            if (Files.notExists(spool)) {
                later(openStore);
            } else if (Files.size(spool) > SPOOL_BYTES_MAX) {
                throw new IOException("the file is larger than 16 MiB");
            }
            // Start each entry with a line break, so that it is not appended to a partial line left
            // by a crash.
            StringBuilder lines = new StringBuilder();
            for (AuditEntry entry : entries) {
                lines.append('\n').append(JsonMappers.STRICT.writeValueAsString(entry));
            }
            Files.write(
                    spool,
                    lines.toString().getBytes(StandardCharsets.UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND,
                    StandardOpenOption.DSYNC);
        } catch (IOException e) {
            if (dropped.getAndAdd(entries.size()) == 0) {
                LOG.error("Failed to write audit records to {}: {}", spool, e.toString());
                later(this::reportDropped);
            }
        }
    }

    /**
     * Moves the spooled entries to the store. A crash during the replay duplicates entries rather
     * than losing them.
     */
    private void replay(AuditStore target) throws IOException {
        if (Files.notExists(spool)) {
            return;
        }
        for (String line :
                new String(Files.readAllBytes(spool), StandardCharsets.UTF_8)
                        .strip()
                        .lines()
                        .toList()) {
            try {
                target.append(JsonMappers.STRICT.readValue(line, AuditEntry.class));
            } catch (JsonProcessingException e) {
                LOG.warn("Skipped an incomplete audit record in {}", spool);
            }
        }
        Files.delete(spool);
    }

    @Override
    public void close() {
        writer.execute(this::reportDropped);
        writer.shutdown();
        try {
            if (!writer.awaitTermination(CLOSE_S_MAX, TimeUnit.SECONDS)) {
                LOG.warn("Timed out writing audit records at shutdown");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
