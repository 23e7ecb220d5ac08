package io.waystation.broker.replica;

import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.spi.replication.KeptMessage;
import io.waystation.spi.replication.KeptTail;
import io.waystation.spi.store.GroupStore;
import io.waystation.spi.store.GroupStoreProvider;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An entire message store in the quarantine. The store is open only during a read. Its first use
 * starts a background scan that builds its {@link StoreIndex}.
 */
final class StoreEntry implements QuarantineEntry {
    /**
     * How long a request waits for the store's {@link StoreIndex} to be built. It is well below the
     * caller's timeout, and indexing continues afterwards.
     */
    private static final long INDEX_WAIT_NS = TimeUnit.SECONDS.toNanos(20);

    private static final String COUNTING = "its messages are still being counted";

    private final RetainedStore retained;
    private final Services services;

    /** Held while the store is open or being deleted. */
    private final Object storeLock = new Object();

    private @Nullable CompletableFuture<StoreIndex> index;
    private volatile boolean isCancelled;

    /**
     * The services that all quarantined stores of a node share.
     *
     * @param indexer runs the background indexing passes
     */
    record Services(
            RetainedStores directories,
            GroupStoreProvider stores,
            SerialExecutor indexer,
            NodeClock clock) {}

    StoreEntry(RetainedStore retained, Services services) {
        this.retained = retained;
        this.services = services;
    }

    @Override
    public String id() {
        return retained.id();
    }

    @Override
    public GroupName group() {
        return retained.group();
    }

    @Override
    public KeptTail describe(long deadlineNs) {
        StoreSummary summary = isIndexing() ? null : StoreSummary.load(retained.directory());
        if (summary == null) {
            try {
                summary = awaitIndex(deadlineNs).summary();
            } catch (WaystationException e) {
                summary = StoreSummary.unknown(String.valueOf(e.getMessage()));
            }
        }
        return new KeptTail(
                id(),
                group(),
                summary.lastTerm(),
                Term.NONE,
                summary.firstIndex(),
                summary.lastIndex(),
                summary.messages(),
                summary.topics(),
                retained.retainedAtMs(),
                size(retained.directory()),
                retained.cause().label(),
                Stream.of(retained.detail(), summary.problem())
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    private static long size(Path path) {
        if (!Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return path.toFile().length();
        }
        return RetainedStores.children(path).stream()
                .filter(part -> !part.endsWith(QuarantineDirectory.NAME))
                .mapToLong(StoreEntry::size)
                .sum();
    }

    @Override
    public void read(long from, Predicate<KeptMessage> messages) {
        StoreIndex built = awaitIndex(services.clock.monotonicNs() + INDEX_WAIT_NS);
        synchronized (storeLock) {
            try (GroupStore store = open()) {
                built.read(store, from, messages);
            }
        }
    }

    @Override
    public String omission() {
        return awaitIndex(services.clock.monotonicNs() + INDEX_WAIT_NS).summary().problem();
    }

    @Override
    public void readJms(Predicate<JmsFields> envelopes) throws IOException {
        if (!awaitIndex(services.clock.monotonicNs() + INDEX_WAIT_NS).hasJms()) {
            return;
        }
        synchronized (storeLock) {
            try (GroupStore store = open()) {
                MessageLog log = store.log();
                TailRecords.readJms(
                        frames -> visit(log, frames),
                        position -> recordAt(log, position),
                        envelopes);
            }
        }
    }

    private static void visit(MessageLog log, Predicate<LogFrame> visitor) {
        for (long index = log.bounds().firstIndex(); index <= log.bounds().lastIndex(); index++) {
            LogFrame frame = StoreIndex.frame(log, index);
            if (frame != null && !visitor.test(frame)) {
                return;
            }
        }
    }

    private static @Nullable BatchRecord recordAt(MessageLog log, long position) {
        long index = log.indexOf(position);
        LogFrame frame = index < 0 ? null : StoreIndex.frame(log, index);
        return frame == null ? null : BatchRecord.of(frame.payload());
    }

    @Override
    public void remove() {
        cancel();
        synchronized (storeLock) {
            services.directories.remove(retained);
        }
    }

    /** Cancels the background indexing of this store, and refuses further reads. */
    void cancel() {
        isCancelled = true;
    }

    private synchronized boolean isIndexing() {
        return index != null && !index.isDone();
    }

    private StoreIndex awaitIndex(long deadlineNs) {
        try {
            return index().get(deadlineNs - services.clock.monotonicNs(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            throw new WaystationException(Category.RETRY, COUNTING + "; repeat the command later");
        } catch (ExecutionException | CancellationException e) {
            throw new WaystationException(Category.ERROR, unreadable(e.getCause()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new WaystationException(Category.RETRY, COUNTING, e);
        }
    }

    private static String unreadable(@Nullable Throwable cause) {
        return "unreadable: " + (cause == null ? "the node is stopping" : cause.getMessage());
    }

    private synchronized CompletableFuture<StoreIndex> index() {
        if (index == null || index.isCompletedExceptionally()) {
            CompletableFuture<StoreIndex> result = new CompletableFuture<>();
            if (!services.indexer.execute(() -> build(result))) {
                result.cancel(false);
            }
            index = result;
        }
        return index;
    }

    private void build(CompletableFuture<StoreIndex> result) {
        Path directory = retained.directory();
        synchronized (storeLock) {
            if (isCancelled) {
                result.cancel(false);
                return;
            }
            services.directories.pinTime(retained);
            // Save a placeholder summary first. If reading the store crashes the process, a later
            // listing of the quarantine uses the placeholder instead of reading the store and
            // crashing again.
            StoreSummary.unknown("the node stopped while it read this store; an export tries again")
                    .save(directory);
            try {
                StoreIndex built;
                try (GroupStore store = open()) {
                    built = new StoreIndex(store, () -> isCancelled);
                }
                built.summary().save(directory);
                result.complete(built);
            } catch (CancellationException e) {
                StoreSummary.delete(directory);
                result.cancel(false);
            } catch (RuntimeException e) {
                StoreSummary.unknown(unreadable(e)).save(directory);
                result.completeExceptionally(e);
            }
        }
    }

    private GroupStore open() {
        // Require the state directory, because opening a directory without it would create an empty
        // store.
        if (isCancelled || !Files.isDirectory(retained.directory().resolve("state"))) {
            throw new WaystationException(
                    Category.ERROR, retained.directory() + " does not hold a complete store");
        }
        return services.stores.open(group(), retained.directory());
    }
}
