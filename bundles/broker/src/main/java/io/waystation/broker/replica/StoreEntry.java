package io.waystation.broker.replica;

import io.waystation.broker.jms.session.TailMessages;
import io.waystation.internal.file.DurableFiles;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptTail;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.store.StoreDamagedException;
import io.waystation.spi.GroupName;
import io.waystation.spi.Term;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.log.BatchRecord;
import io.waystation.spi.log.LogFrame;
import io.waystation.spi.log.MessageLog;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An entire message store in the quarantine. The store is open only during a read. Its first use
 * starts a background scan that builds its {@link StoreIndex}.
 */
final class StoreEntry implements QuarantineEntry {
    private static final Logger LOG = LoggerFactory.getLogger(StoreEntry.class);

    /**
     * How long a request waits for the store's {@link StoreIndex} to be built. It is well below the
     * caller's timeout, and indexing continues afterwards.
     */
    private static final long INDEX_WAIT_NS = TimeUnit.SECONDS.toNanos(20);

    private static final String COUNTING = "its messages are still being counted";

    /** How long the alarm waits for the check whether a store is dispensable. */
    private static final long CHECK_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    /** A store with more data than this counts as used, and is not opened to check that. */
    private static final long UNUSED_BYTES_MAX = 16 << 20;

    /**
     * The file that marks a store as possibly used. It is created before the check and deleted if
     * the store is dispensable, so a store that crashes the process is not checked again.
     */
    private static final String MAYBE_USED = "maybe-used";

    /** The file that marks the store of a deleted group as consumed, so it is read only once. */
    private static final String CONSUMED = "consumed";

    private final RetainedStore retained;
    private final Services services;

    /** Held while the store is open or being deleted. */
    private final Object storeLock = new Object();

    /** Found once, under {@link #storeLock}, because every page of JMS messages needs them. */
    private @Nullable Map<Long, Long> purgedSends;

    private @Nullable CompletableFuture<StoreIndex> index;
    private volatile boolean isCancelled;

    private final AtomicBoolean isCheckStarted = new AtomicBoolean();
    private final CompletableFuture<Boolean> verdict = new CompletableFuture<>();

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

    /**
     * Returns true only if the store is intact, and either has never held anything that a user
     * made, or belongs to a deleted group and has only consumed messages.
     */
    @Override
    public boolean isDispensable() {
        if (isCheckStarted.getAndSet(true)) {
            return verdict.getNow(false);
        }
        try {
            return services.indexer.execute(() -> verdict.complete(check()))
                    && verdict.get(CHECK_WAIT_NS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException unknown) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private boolean check() {
        Path directory = retained.directory();
        Path marker = directory.resolve(MAYBE_USED);
        synchronized (storeLock) {
            try {
                if (isConsumed()) {
                    return true;
                }
                if (isCancelled
                        || Files.exists(marker)
                        || !(retained.isOfDeletedGroup() || mayBeUnused())) {
                    return false;
                }
                services.directories.pinTime(retained);
                DurableFiles.replace(marker, "");
                boolean isProven = false;
                try (GroupStore store = open()) {
                    if (!proveDispensable(store)) {
                        return false;
                    }
                    isProven = true;
                } catch (CancellationException stopping) {
                    LOG.debug("The check of {} is repeated at the next start", directory);
                }
                DurableFiles.delete(marker);
                return isProven;
            } catch (IOException | RuntimeException e) {
                LOG.info("Cannot check what {} holds: {}", directory, e.toString());
                return false;
            }
        }
    }

    private boolean proveDispensable(GroupStore store) throws IOException {
        StoreSummary summary = new StoreIndex(store, () -> isCancelled).summary();
        if (!summary.problem().isEmpty() || store.damage().isPresent()) {
            return false;
        }
        if (!retained.isOfDeletedGroup()) {
            return summary.isEmpty() && LogContent.isUnused(store);
        }
        if (LogContent.isConsumed(store)) {
            DurableFiles.replace(retained.directory().resolve(CONSUMED), "");
        }
        return isConsumed();
    }

    private boolean isConsumed() {
        return Files.exists(retained.directory().resolve(CONSUMED));
    }

    /** Returns false if the store counts as used without being opened. */
    private boolean mayBeUnused() {
        Path directory = retained.directory();
        StoreSummary summary = StoreSummary.load(directory);
        // The journal is not counted, because its files are preallocated.
        return retained.cause() != RetainedStore.Cause.DAMAGED
                && Files.isDirectory(directory.resolve("state"))
                && (summary == null || summary.isEmpty())
                && size(directory.resolve("segments")) + size(directory.resolve("state"))
                        <= UNUSED_BYTES_MAX;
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
                Stream.of(
                                retained.detail(),
                                isConsumed() ? "all its messages were consumed" : "",
                                summary.problem())
                        .filter(text -> !text.isEmpty())
                        .collect(Collectors.joining("; ")));
    }

    static long size(Path path) {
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
                TailMessages messages =
                        new TailMessages(position -> recordAt(store, position), purgedSends(store));
                if (messages.beforeLog(store).stream().map(messages::read).allMatch(envelopes)) {
                    TailRecords.readJms(frames -> visit(store.log(), frames), messages, envelopes);
                }
            }
        }
    }

    private Map<Long, Long> purgedSends(GroupStore store) throws IOException {
        if (purgedSends == null) {
            try {
                purgedSends = PurgedSends.ofStore(frames -> visit(store.log(), frames), store);
            } catch (StoreDamagedException e) {
                LOG.info(
                        "Cannot tell which JMS messages of {} were purged: {}",
                        id(),
                        e.getMessage());
                purgedSends = Map.of();
            }
        }
        return purgedSends;
    }

    private static void visit(MessageLog log, Predicate<LogFrame> visitor) {
        for (long index = log.bounds().firstIndex(); index <= log.bounds().lastIndex(); index++) {
            LogFrame frame = StoreIndex.frame(log, index);
            if (frame != null && !visitor.test(frame)) {
                return;
            }
        }
    }

    private static @Nullable BatchRecord recordAt(GroupStore store, long position) {
        MessageLog log = store.log();
        if (position < log.bounds().startPosition()) {
            List<BatchRecord> next = new ArrayList<>();
            store.visitReclaimed(
                    position,
                    record -> {
                        next.add(record);
                        return false;
                    });
            return next.isEmpty() || next.getFirst().position() > position ? null : next.getFirst();
        }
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
