package io.waystation.client;

import io.waystation.wire.CodedMessage;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Sends a request to the masters of all broker groups at once, so that silent ones cost one timeout
 * together. The request's function therefore runs on several threads. It covers all groups of the
 * cluster's topology, including those that are down. RocketMQ's name servers, and those of
 * Waystation before 1.2.0, report only groups with a running replica.
 *
 * <p>A group is <i>unknown</i> if it has no master, or if its master does not respond. Any other
 * failure, such as a missing permission, is thrown. Thread-safe; all methods block.
 */
public final class GroupCalls {
    /** The longest wait for a master. It exceeds an election at the slowest failure detection. */
    public static final long ELECTION_MS_MAX = 15_000;

    private static final long RETRY_MS = 200;
    private static final Long MASTER = 0L;

    private final Admin admin;
    private final Executor executor;
    final boolean requiresAll;
    final @Nullable UnknownGroups report;

    GroupCalls(
            Admin admin, Executor executor, boolean requiresAll, @Nullable UnknownGroups report) {
        this.admin = admin;
        this.executor = executor;
        this.requiresAll = requiresAll;
        this.report = report;
    }

    /** Returns every group by name. One whose replicas are all down has no addresses. */
    public SortedMap<String, BrokerData> routes() {
        return routes(admin.cluster());
    }

    private static SortedMap<String, BrokerData> routes(ClusterInfo cluster) {
        SortedMap<String, BrokerData> routes = new TreeMap<>(cluster.brokers());
        for (String name : cluster.withoutMasterMs().keySet()) {
            routes.putIfAbsent(name, new BrokerData("", name, Collections.emptyMap(), null));
        }
        return routes;
    }

    /** Sends a request to every group, without waiting for an election. */
    public <R> GroupOutcomes<R> callAll(Function<GroupTopics, R> request) {
        return new Round<>(null, request, Wait.NEVER).run();
    }

    /**
     * Sends an idempotent request to every group, and repeats it for one that may be electing a
     * master. It does not wait for a group that has had none for {@link #ELECTION_MS_MAX}.
     */
    public <R> GroupOutcomes<R> awaitAll(Function<GroupTopics, R> request) {
        return new Round<>(null, request, Wait.WHILE_UNKNOWN).run();
    }

    /** Like {@link #awaitAll}, for some groups. One that does not exist has no master. */
    public <R> GroupOutcomes<R> await(Collection<String> groups, Function<GroupTopics, R> request) {
        return new Round<>(groups, request, Wait.WHILE_UNKNOWN).run();
    }

    /**
     * Waits through an election, and returns the master of every group.
     *
     * @throws WaystationException as {@link GroupOutcomes#complete} does
     */
    public SortedMap<String, GroupTopics> requireAll() {
        return awaitAll(GroupTopics::responding).complete();
    }

    /**
     * Returns the responses to a read-only request by group. Unknown groups are treated as the
     * {@link Admin} says that provided this object.
     */
    public <R> SortedMap<String, R> query(Function<GroupTopics, R> request) {
        if (requiresAll) {
            return awaitAll(request).complete();
        }
        GroupOutcomes<R> outcomes = callAll(request);
        if (report == null) {
            outcomes.requireListedMasters();
        }
        return known(outcomes);
    }

    /**
     * Returns the responses, and {@linkplain Admin#reportingTo reports} the unknown groups.
     *
     * @throws WaystationException as {@link GroupOutcomes#complete} does, if no group has responded
     */
    public <R> SortedMap<String, R> known(GroupOutcomes<R> outcomes) {
        if (requiresAll || outcomes.responses().isEmpty()) {
            return outcomes.complete();
        }
        if (report != null) {
            outcomes.failures().keySet().forEach(report::add);
        }
        return outcomes.responses();
    }

    /** Reports the groups without a master, for a result that only a name server has provided. */
    public void reportWithoutMaster() {
        if (report != null) {
            withoutMaster().forEach(report::add);
        }
    }

    private Set<String> withoutMaster() {
        SortedMap<String, BrokerData> routes = routes();
        routes.values().removeIf(route -> route.addresses().containsKey(MASTER));
        return routes.keySet();
    }

    /**
     * Checks that a topic, consumer group or message which no master has reported does not exist.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if it may be in an unknown group
     */
    public void confirmAbsent(String name) {
        Set<String> unknown = new TreeSet<>(report == null ? new ArrayList<>() : report.names());
        unknown.addAll(withoutMaster());
        if (!unknown.isEmpty()) {
            throw new WaystationException(
                    Failure.UNAVAILABLE,
                    CodedMessage.of(
                            "EXISTENCE_UNKNOWN",
                            "{0} was not found, but it may be in a broker group that has no master:"
                                    + " {1}. Start one of its replicas, and try again",
                            name,
                            String.join(", ", unknown)));
        }
    }

    /**
     * Makes an idempotent change in one group after another, and waits through elections. Check
     * first that all of them respond, so that a group which is down prevents the whole change.
     *
     * @throws WaystationException at the first failure, naming the groups that were changed
     */
    public void change(Collection<String> groups, Consumer<GroupTopics> step) {
        List<String> done = new ArrayList<>();
        for (String group : groups) {
            try {
                changeOne(group, step);
            } catch (WaystationException e) {
                throw done.isEmpty() ? e : incomplete(done, group, e);
            }
            done.add(group);
        }
    }

    static Function<GroupTopics, Boolean> confirming(Consumer<GroupTopics> step) {
        return master -> {
            step.accept(master);
            return true;
        };
    }

    private void changeOne(String group, Consumer<GroupTopics> step) {
        WaystationException failure =
                new Round<>(Collections.singleton(group), confirming(step), Wait.WHILE_UNAVAILABLE)
                        .run()
                        .failures()
                        .get(group);
        if (failure != null) {
            throw failure;
        }
    }

    private static WaystationException incomplete(
            List<String> done, String failed, WaystationException cause) {
        return new WaystationException(
                cause.failure(),
                cause.responseCode(),
                CodedMessage.of(
                        "CHANGE_INCOMPLETE",
                        "The change is done in {0}, but has failed in broker group {1}. Repeat it"
                                + " to complete it. The cause: {2}",
                        String.join(", ", done),
                        failed,
                        cause.codedMessage()),
                cause);
    }

    static WaystationException noMaster(String group) {
        return new WaystationException(
                Failure.UNAVAILABLE,
                CodedMessage.of(
                        "NO_WRITABLE_MASTER",
                        "Broker group {0} has no master that accepts changes. Start one of its"
                            + " replicas, or, if it is lost for good, remove it with 'waystation"
                            + " broker-group delete {0} --force'",
                        group));
    }

    static WaystationException ofAnotherRelease(String address, RuntimeException cause) {
        return new WaystationException(
                Failure.UNAVAILABLE,
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                CodedMessage.of(
                        "BROKER_OTHER_RELEASE",
                        "The broker at {0} runs another release. Try again when all nodes have been"
                                + " upgraded",
                        address),
                cause);
    }

    private enum Wait {
        NEVER,
        /** Only while the request has certainly had no effect. */
        WHILE_UNAVAILABLE,
        WHILE_UNKNOWN
    }

    /** One request to some groups, with its repetitions. */
    private final class Round<R> {
        private final @Nullable Collection<String> only;
        private final Function<GroupTopics, R> request;
        private final Wait wait;
        private final SortedMap<String, R> responses = new TreeMap<>();
        private final SortedMap<String, WaystationException> failures = new TreeMap<>();
        private final Set<String> withoutMaster = new TreeSet<>();

        Round(@Nullable Collection<String> only, Function<GroupTopics, R> request, Wait wait) {
            this.only = only;
            this.request = request;
            this.wait = wait;
        }

        GroupOutcomes<R> run() {
            long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ELECTION_MS_MAX);
            while (attempt() && wait != Wait.NEVER && System.nanoTime() - deadlineNs < 0) {
                pause();
            }
            return new GroupOutcomes<>(responses, failures, withoutMaster);
        }

        /** Returns whether a group that is still unknown may respond soon. */
        private boolean attempt() {
            ClusterInfo cluster = admin.cluster();
            Map<String, BrokerData> routes = routes(cluster);
            if (routes.isEmpty()) {
                throw new WaystationException(
                        Failure.UNAVAILABLE,
                        CodedMessage.of("NO_GROUP_RUNNING", "No broker group is running"));
            }
            failures.clear();
            withoutMaster.clear();
            boolean mayRecover = false;
            Map<String, FutureTask<R>> calls = new TreeMap<>();
            for (String group : only == null ? routes.keySet() : only) {
                if (responses.containsKey(group)) {
                    continue;
                }
                BrokerData route = routes.get(group);
                String master = route == null ? null : route.addresses().get(MASTER);
                if (master != null) {
                    GroupTopics topics = new GroupTopics(admin, group, master);
                    calls.put(group, new FutureTask<>(() -> request.apply(topics)));
                } else {
                    failures.put(group, noMaster(group));
                    withoutMaster.add(group);
                    mayRecover |=
                            route != null
                                    && cluster.withoutMasterMs().getOrDefault(group, 0L)
                                            < ELECTION_MS_MAX;
                }
            }
            calls.values().forEach(calls.size() == 1 ? FutureTask::run : executor::execute);
            return collect(calls) || mayRecover;
        }

        /**
         * Waits for all calls, so that none outlives a refusal. Returns whether one has failed in a
         * way that permits repeating it.
         */
        private boolean collect(Map<String, FutureTask<R>> calls) {
            List<Throwable> errors = new ArrayList<>();
            boolean mayRecover = false;
            for (Map.Entry<String, FutureTask<R>> call : calls.entrySet()) {
                try {
                    responses.put(call.getKey(), call.getValue().get());
                } catch (ExecutionException e) {
                    Throwable cause = Objects.requireNonNull(e.getCause());
                    if (isOutage(cause)) {
                        failures.put(call.getKey(), (WaystationException) cause);
                        mayRecover |= isRepeatable((WaystationException) cause);
                    } else {
                        errors.add(cause);
                    }
                } catch (InterruptedException e) {
                    calls.values().forEach(each -> each.cancel(true));
                    throw interrupted(Failure.UNCERTAIN, calls.keySet());
                }
            }
            if (errors.isEmpty()) {
                return mayRecover;
            }
            if (errors.get(0) instanceof Error) {
                throw (Error) errors.get(0);
            }
            throw (RuntimeException) errors.get(0);
        }

        private boolean isOutage(Throwable cause) {
            return cause instanceof WaystationException
                    && NameServers.isServerFailure(((WaystationException) cause).failure());
        }

        /** No election helps a master that runs another release. */
        private boolean isRepeatable(WaystationException outage) {
            return outage.responseCode() != ResponseCode.REQUEST_CODE_NOT_SUPPORTED
                    && (wait == Wait.WHILE_UNKNOWN || outage.failure() == Failure.UNAVAILABLE);
        }

        private WaystationException interrupted(Failure failure, Set<String> groups) {
            Thread.currentThread().interrupt();
            return new WaystationException(failure, "interrupted while waiting for " + groups);
        }

        private void pause() {
            try {
                Thread.sleep(RETRY_MS);
            } catch (InterruptedException e) {
                throw interrupted(Failure.UNAVAILABLE, failures.keySet());
            }
        }
    }
}
