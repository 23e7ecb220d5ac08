package io.waystation.management.core.operation;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.operation.OperationStore.Entry;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.ClusterId;
import io.waystation.spi.text.Text;

import java.time.InstantSource;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The cluster's operations and their locks. Reads use this node's image, so they work without a
 * controller leader; changes throw FAILED then. Callers must check permissions. Thread-safe.
 */
public final class OperationLedger {
    private final KeyValueCache shared;
    private final ClusterFeatures features;
    private final InstantSource clock;
    private final OperationStore store;
    private final Map<OperationType, Job> jobs = new ConcurrentHashMap<>();
    private final List<OperationSource> sources = new CopyOnWriteArrayList<>();

    OperationLedger(KeyValueCache shared, ClusterFeatures features, InstantSource clock) {
        this.shared = shared;
        this.features = features;
        this.clock = clock;
        store = new OperationStore(shared);
    }

    /** Sets the work of a type that the runner executes. Call it when the feature starts. */
    public void define(OperationType type, Job job) {
        jobs.put(type, job);
    }

    /** Adds the operations of a feature that has its own protocol. */
    public void observe(OperationSource source) {
        sources.add(source);
    }

    /** Removes a source whose plugin stops. */
    public void forget(OperationSource source) {
        sources.remove(source);
    }

    /** Returns the operations in progress and then the others, each newest first. */
    List<Operation> list() {
        KeyValues values = shared.current();
        return Stream.concat(recorded(values), observed(values))
                .sorted(
                        Comparator.comparing(Operation::hasEnded)
                                .thenComparing(Operation::startedMs, Comparator.reverseOrder()))
                .toList();
    }

    /** Returns an operation, or throws NOT_FOUND. */
    public Operation get(String id) {
        return find(id).or(
                        () -> {
                            // Another node may have started it a moment ago.
                            shared.refreshIfPossible();
                            return find(id);
                        })
                .orElseThrow(() ->
                        Reason.NOT_FOUND.because(
                                "OPERATION_UNKNOWN", "There is no operation {0}", id));
    }

    private Optional<Operation> find(String id) {
        KeyValues values = shared.current();
        return Stream.concat(recorded(values), observed(values))
                .filter(each -> each.id().equals(id))
                .findFirst();
    }

    /** Returns the runner's latest operation of a type and subject. Does not block. */
    public Optional<Operation> latest(OperationType type, String subject) {
        return recorded(shared.current())
                .filter(each -> each.type() == type && each.subject().equals(subject))
                .reduce((_, later) -> later);
    }

    /** Returns the {@link #latest} operation if it is in progress, after asking the controller. */
    public Optional<Operation> running(OperationType type, String subject) {
        shared.refreshIfPossible();
        return latest(type, subject).filter(each -> !each.hasEnded());
    }

    /**
     * Returns a failed precondition for each operation whose locks prevent a start, for a preview.
     */
    public List<Text> conflicts(OperationType type, String subject) {
        return conflicts(shared.current(), type, subject);
    }

    /** Like {@link #conflicts(OperationType, String)}, in the given state of the key-values. */
    public List<Text> conflicts(KeyValues values, OperationType type, String subject) {
        return conflicts(Stream.concat(recorded(values), observed(values)), type.locks(subject));
    }

    private static List<Text> conflicts(Stream<Operation> others, List<Operation.Lock> wanted) {
        return others.filter(other -> other.blocks(wanted))
                .map(other ->
                        Text.of(
                                "OPERATION_CONFLICT",
                                "Another operation is in progress: {0} ({1}). Wait until it"
                                        + " has ended",
                                other.title(),
                                other.id()))
                .toList();
    }

    /**
     * Throws CONFLICT unless an operation's locks are free. An {@link OperationSource} acquires
     * them by calling this within the compare-and-set that creates its record.
     */
    public void requireLocks(KeyValues values, OperationType type, String subject) {
        requireNone(conflicts(values, type, subject));
    }

    /** Throws CONFLICT unless an operation's locks are free now. It acquires nothing. */
    public void requireLocks(OperationType type, String subject) {
        shared.refresh();
        requireLocks(shared.current(), type, subject);
    }

    private static void requireNone(List<Text> conflicts) {
        if (!conflicts.isEmpty()) {
            throw new ManagementException(Reason.CONFLICT, conflicts.getFirst());
        }
    }

    /** Ends a running operation, if there is one, for a user who undoes its work in another way. */
    public void markCancelled(OperationType type, String subject, String user) {
        running(type, subject).ifPresent(operation -> markCancelled(operation.id(), user));
    }

    private boolean markCancelled(String id, String user) {
        return replace(
                id,
                each -> !each.hasEnded(),
                each -> each.with(Status.cancelledBy(user), clock.millis()));
    }

    void cancel(String id, String user) {
        Operation operation = get(id);
        if (!operation.hasEnded() && operation.owner().isEmpty()) {
            throw Reason.INVALID.because(
                    "OPERATION_NOT_CANCELLABLE",
                    "This operation cannot be cancelled here: {0}. Its own page and commands offer"
                            + " that while it is safe",
                    operation.title());
        }
        if (operation.hasEnded() || !markCancelled(id, user)) {
            throw Reason.CONFLICT.because("OPERATION_ENDED", "Operation {0} has already ended", id);
        }
        job(operation).cancel(operation, user);
    }

    Entry draft(OperationType type, String subject, String user, String input, String owner) {
        String id = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        long nowMs = clock.millis();
        return new Entry(
                new Operation(
                        id,
                        type,
                        subject,
                        user,
                        Operation.State.RUNNING,
                        Text.EMPTY,
                        owner,
                        1,
                        type.locks(subject),
                        nowMs,
                        nowMs),
                clusterId(),
                input);
    }

    /** Stores a new operation, and acquires its locks in the same compare-and-set. */
    void add(Entry entry) {
        store.change((values, entries) -> {
            requireLocks(values, entry.operation().type(), entry.operation().subject());
            return Stream.concat(current(entries.stream(), values), Stream.of(entry)).toList();
        });
    }

    void remove(Operation seen) {
        store.change((_, entries) ->
                entries.stream().filter(entry -> !entry.operation().continues(seen)).toList());
    }

    /** Stores a status, and returns false if the operation has ended or has been reassigned. */
    boolean record(Operation seen, Status status) {
        return replace(
                seen.id(), each -> each.continues(seen), each -> each.with(status, clock.millis()));
    }

    /** Assigns an operation to a node, and returns false as {@link #record} does. */
    boolean assign(Operation seen, String node) {
        return replace(seen.id(), each -> each.continues(seen), each -> each.assignedTo(node));
    }

    private boolean replace(
            String id, Predicate<Operation> condition, UnaryOperator<Operation> change) {
        AtomicBoolean isReplaced = new AtomicBoolean();
        Predicate<Entry> applies =
                entry -> entry.operation().id().equals(id) && condition.test(entry.operation());
        store.change((values, stored) -> {
            List<Entry> entries = current(stored.stream(), values).toList();
            isReplaced.set(entries.stream().anyMatch(applies));
            return entries.stream()
                    .map(entry ->
                            applies.test(entry)
                                    ? entry.with(change.apply(entry.operation()))
                                    : entry)
                    .toList();
        });
        return isReplaced.get();
    }

    /** Returns the entries whose end has not been stored. */
    List<Entry> unfinished() {
        return store.running(shared.current()).toList();
    }

    Job job(Operation operation) {
        return Objects.requireNonNull(jobs.get(operation.type()));
    }

    private Stream<Operation> recorded(KeyValues values) {
        return current(store.all(values), values).map(Entry::operation);
    }

    private Stream<Operation> observed(KeyValues values) {
        return sources.stream().flatMap(source -> source.operations(values).stream());
    }

    /** Updates entries with what has happened since their owners wrote them. */
    private Stream<Entry> current(Stream<Entry> entries, KeyValues values) {
        return entries.map(entry ->
                newerStatus(entry, values)
                        .map(status -> entry.with(entry.operation().with(status, clock.millis())))
                        .orElse(entry));
    }

    private Optional<Status> newerStatus(Entry entry, KeyValues values) {
        if (entry.operation().hasEnded()) {
            return Optional.empty();
        }
        String cluster = clusterId();
        if (!cluster.isEmpty() && !entry.cluster().isEmpty() && !cluster.equals(entry.cluster())) {
            return Optional.of(
                    Status.cancelled(
                            Text.of(
                                    "OPERATION_OF_FORMER_CLUSTER",
                                    "Cancelled, because the cluster was restored or replaced")));
        }
        // While the management service starts, not every job is defined yet.
        return Optional.ofNullable(jobs.get(entry.operation().type()))
                .flatMap(job -> job.observe(entry.operation(), entry.input(), values));
    }

    private String clusterId() {
        return features.clusterId().map(ClusterId::value).orElse("");
    }
}
