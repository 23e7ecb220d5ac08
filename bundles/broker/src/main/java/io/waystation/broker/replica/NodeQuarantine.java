package io.waystation.broker.replica;

import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.internal.replication.GroupQuarantines;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.replication.KeptTail;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Manages the data that a node has set aside for an operator to inspect: truncated log tails and
 * {@linkplain RetainedStores entire message stores}, whether or not their groups are open. Raises
 * the alarm {@value #ALARM} while any entry may hold acknowledged messages that are missing.
 * Thread-safe.
 */
public final class NodeQuarantine implements GroupQuarantines, NodeAlarmSource, AutoCloseable {
    /**
     * The kind of the alarm for quarantined data. The alarm's value is the number of quarantine
     * entries that may hold acknowledged messages.
     */
    public static final String ALARM = "QUARANTINE";

    private static final long POLL_NS = TimeUnit.SECONDS.toNanos(2);

    /**
     * How long a listing of the quarantine waits for the messages in quarantined stores to be
     * counted for the first time.
     */
    private static final long COUNT_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    private static final int TASKS_MAX = 1_024;

    private final Path groups;
    private final StoreEntry.Services services;
    private final SerialExecutor poller;

    /**
     * The quarantined stores by id. They are cached because each entry holds the index of its
     * store.
     */
    private final Map<String, StoreEntry> stores = new ConcurrentHashMap<>();

    private volatile List<ReplicaAlarm> alarms = List.of();

    /**
     * Starts polling the quarantine for entries that may hold acknowledged messages, which raise
     * the alarm.
     *
     * @param groups the directory that contains the stores of all groups
     */
    public NodeQuarantine(Path groups, GroupStoreProvider provider, NodeEnvironment environment) {
        this.groups = groups;
        services =
                new StoreEntry.Services(
                        new RetainedStores(groups),
                        provider,
                        environment.backgroundExecutor("quarantine-index", TASKS_MAX),
                        environment.clock());
        poller = environment.backgroundExecutor("quarantine-alarm", TASKS_MAX);
        poller.execute(this::poll);
    }

    /**
     * Returns all quarantine entries, first the truncated log tails and then the entire stores.
     * Only lists directories, without reading any file.
     */
    private synchronized List<QuarantineEntry> entries() {
        List<QuarantineEntry> entries = new ArrayList<>();
        for (Path directory : RetainedStores.children(groups)) {
            String name = String.valueOf(directory.getFileName());
            if (RetainedStores.isGroup(name)) {
                addTails(entries, name, new GroupName(name), directory, null);
            }
        }
        for (RetainedStore store : services.directories().directories()) {
            addTails(entries, store.id(), store.group(), store.directory(), store.directory());
        }
        for (RetainedStore store : services.directories().list()) {
            entries.add(stores.computeIfAbsent(store.id(), _ -> new StoreEntry(store, services)));
        }
        // Drop the entries of deleted stores, because their ids can be reused.
        stores.values().retainAll(entries);
        return entries;
    }

    private static void addTails(
            List<QuarantineEntry> entries,
            String prefix,
            GroupName group,
            Path store,
            @Nullable Path retainedIn) {
        for (Path file : RetainedStores.children(store.resolve(QuarantineDirectory.NAME))) {
            String name = String.valueOf(file.getFileName());
            if (name.endsWith(QuarantinedTail.SUFFIX)) {
                String id =
                        prefix
                                + "-"
                                + name.substring(
                                        0, name.length() - QuarantinedTail.SUFFIX.length());
                entries.add(new TailEntry(id, group, file, retainedIn));
            }
        }
    }

    private Optional<QuarantineEntry> find(String id) {
        return entries().stream().filter(entry -> entry.id().equals(id)).findFirst();
    }

    @Override
    public List<KeptTail> list() {
        long deadlineNs = services.clock().monotonicNs() + COUNT_WAIT_NS;
        return entries().stream().map(entry -> entry.describe(deadlineNs)).toList();
    }

    @Override
    public Optional<GroupName> group(String id) {
        return find(id).map(QuarantineEntry::group);
    }

    @Override
    public boolean read(String id, long from, Predicate<KeptMessage> messages) {
        return use(id, "read", entry -> entry.read(from, messages));
    }

    @Override
    public String omission(String id) {
        return find(id).map(QuarantineEntry::omission).orElse("");
    }

    @Override
    public boolean readJms(String id, Predicate<byte[]> envelopes) {
        return use(id, "read", entry -> entry.readJms(each -> envelopes.test(each.encode())));
    }

    @Override
    public boolean remove(String id) {
        return use(
                id,
                "delete",
                entry -> {
                    try {
                        entry.remove();
                    } finally {
                        stores.remove(id);
                    }
                });
    }

    @FunctionalInterface
    private interface Operation {
        void run(QuarantineEntry entry) throws IOException;
    }

    private boolean use(String id, String verb, Operation operation) {
        Optional<QuarantineEntry> entry = find(id);
        try {
            if (entry.isPresent()) {
                operation.run(entry.get());
            }
            return entry.isPresent();
        } catch (IOException | WaystationException e) {
            throw new WaystationException(
                    Category.ERROR, "Cannot " + verb + " " + id + ": " + e.getMessage(), e);
        }
    }

    @Override
    public List<ReplicaAlarm> alarms() {
        return alarms;
    }

    private void poll() {
        poller.schedule(POLL_NS, this::poll);
        try {
            List<QuarantineEntry> entries =
                    entries().stream().filter(entry -> !entry.isDispensable()).toList();
            alarms = entries.isEmpty() ? List.of() : List.of(alarm(entries));
        } catch (WaystationException e) {
            alarms =
                    List.of(
                            new ReplicaAlarm(
                                    ALARM, "", 0, "Cannot list the quarantine. " + e.getMessage()));
        }
    }

    private static ReplicaAlarm alarm(List<QuarantineEntry> entries) {
        return new ReplicaAlarm(
                ALARM,
                "",
                entries.size(),
                "The quarantine may hold messages that are missing from their broker group. Inspect"
                    + " it with 'waystation quarantine list', republish or export what you need,"
                    + " and free the space with 'waystation quarantine remove'. Entries: "
                        + entries.stream()
                                .map(QuarantineEntry::id)
                                .collect(Collectors.joining(", ")));
    }

    @Override
    public void close() {
        poller.close();
        stores.values().forEach(StoreEntry::cancel);
        services.indexer().close();
    }
}
