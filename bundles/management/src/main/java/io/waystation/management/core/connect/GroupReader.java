package io.waystation.management.core.connect;

import io.waystation.client.WaystationException;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.admin.ControllerView;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.None;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.management.Dynamic;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.BrokerGroup.Knowledge;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.Term;
import io.waystation.spi.replication.GroupOptions;
import io.waystation.wire.body.BrokerData;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * Builds the state of broker groups by combining the controller's records with the status that the
 * replicas report. Thread-safe.
 */
public final class GroupReader {

    private static final Logger LOG = LoggerFactory.getLogger(GroupReader.class);

    private final Cluster cluster;
    private final Dynamic<StatusRelay> relays;
    private final Controller controller;
    private final MirrorReplicas mirrors;
    private final FailingReplicas failing;

    /**
     * A snapshot of the cluster, gathered at approximately one point in time.
     *
     * @param view the controller's view of the cluster; null on a standalone node
     * @param replicas the status of the replicas that the name servers list, by broker group. At a
     *     disaster-recovery mirror, these are the masters of the primary site
     */
    public record Reading(
            @Nullable ControllerView view,
            List<BrokerGroup> groups,
            Map<String, List<ReplicaFacts>> replicas) {}

    public GroupReader(
            Cluster cluster,
            Controller controller,
            Dynamic<StatusRelay> relays,
            MirrorReplicas mirrors,
            FailingReplicas failing) {
        this.cluster = cluster;
        this.relays = relays;
        this.controller = controller;
        this.mirrors = mirrors;
        this.failing = failing;
    }

    public FailingReplicas failing() {
        return failing;
    }

    /**
     * Returns whether a group's state describes the replicas of the other site. That is so at a
     * mirror that has no controller to name its own replicas.
     */
    public boolean isOfOtherSite(BrokerGroup group) {
        return group.knowledge() == Knowledge.ALONE
                && mirrors.mirrored().stream().map(GroupName::value).anyMatch(group.name()::equals);
    }

    /** Returns whether this site mirrors a group whose master is not among the given replicas. */
    public boolean lacksPrimary(Map<String, List<ReplicaFacts>> replicas) {
        return mirrors.mirrored().stream()
                .map(group -> newest(replicas.getOrDefault(group.value(), List.of())))
                .anyMatch(facts -> facts.state() != Replica.State.MASTER);
    }

    public Reading read() {
        ControllerView view = controller.view().orElse(null);
        return reading(view, queryReplicas());
    }

    /**
     * Reads the cluster like {@link #read}. In addition, it queries a majority of the controller's
     * voters for the last report that they received from each replica.
     */
    public Reading readWidely() {
        return reading(controller.wideView().orElse(null), queryReplicas());
    }

    /**
     * Combines replica statuses that were already fetched with the controller's current view.
     *
     * @throws ManagementException FAILED if the controller has no leader
     */
    public List<BrokerGroup> groups(Map<String, List<ReplicaFacts>> facts) {
        return reading(controller.view().orElse(null), facts).groups();
    }

    private Reading reading(@Nullable ControllerView view, Map<String, List<ReplicaFacts>> facts) {
        if (view == null) {
            return new Reading(view, standalone(facts), facts);
        }
        Map<String, List<ReplicaFacts>> ofSite = new TreeMap<>(facts);
        ofSite.putAll(queryStatus(mirrors.addresses(view, facts.keySet())));
        List<BrokerGroup> groups = new ArrayList<>();
        for (GroupRecord group : view.state().groups().values()) {
            String name = group.group().value();
            List<ReplicaFacts> reports = ofSite.getOrDefault(name, List.of());
            // Replicas whose replication strategy elects the master itself never register with the
            // controller. So a group is self-electing if its replicas respond but none has
            // registered.
            boolean isDecided = !group.registrations().isEmpty() || reports.isEmpty();
            groups.add(isDecided ? decided(group, reports) : selfElected(group, reports));
        }
        return new Reading(view, groups, facts);
    }

    /** Fetches the status of every replica that the name servers list, by group. */
    public Map<String, List<ReplicaFacts>> queryReplicas() {
        return queryStatus(routedAddresses());
    }

    private Map<String, List<ReplicaFacts>> queryStatus(Map<String, List<String>> addresses) {
        StatusRelay relay = relays.find().orElse(null);
        return query(addresses, (group, address) -> status(relay, group, address));
    }

    private ReplicaFacts status(@Nullable StatusRelay relay, String group, String address) {
        Optional<BrokerStatus> direct =
                relay != null && relay.isClosed(group, address)
                        ? Optional.empty()
                        : ifResponding(address, () -> cluster.status(address));
        if (direct.isPresent() || relay == null) {
            return new ReplicaFacts(address, direct.orElse(BrokerStatus.NONE));
        }
        BrokerStatus relayed = relay.status(group, address);
        return new ReplicaFacts(address, relayed, !relayed.equals(BrokerStatus.NONE));
    }

    /**
     * Sends a call to every replica that the name servers list, and returns the responses. The
     * group of a replica that does not respond is recorded as {@linkplain Omissions omitted}.
     */
    public <R extends Record> List<R> queryReplicas(BrokerCall<None, R> call) {
        List<R> responses = new ArrayList<>();
        query(
                        routedAddresses(),
                        (_, address) ->
                                ifResponding(address, () -> cluster.call(address, call, None.NONE)))
                .forEach((group, replicas) ->
                        replicas.forEach(each ->
                                each.ifPresentOrElse(responses::add, () -> Omissions.add(group))));
        return responses;
    }

    private Map<String, List<String>> routedAddresses() {
        Map<String, List<String>> addresses = new TreeMap<>();
        for (BrokerData broker : cluster.brokerGroups().routes().values()) {
            if (!broker.addresses().isEmpty()) {
                addresses.put(broker.brokerName(), List.copyOf(broker.addresses().values()));
            }
        }
        return addresses;
    }

    private static <R> Map<String, List<R>> query(
            Map<String, List<String>> addresses, BiFunction<String, String, R> request) {
        Map<String, List<CompletableFuture<R>>> pending = new TreeMap<>();
        // Query the replicas concurrently, so that one that hangs does not delay the others.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            BiFunction<String, String, CompletableFuture<R>> ask =
                    (group, address) ->
                            CompletableFuture.supplyAsync(
                                    () -> request.apply(group, address), threads);
            addresses.forEach((group, replicas) ->
                    pending.put(
                            group,
                            replicas.stream().map(address -> ask.apply(group, address)).toList()));
        }
        Map<String, List<R>> reports = new LinkedHashMap<>();
        pending.forEach((name, responses) ->
                reports.put(name, responses.stream().map(CompletableFuture::join).toList()));
        return reports;
    }

    private static <R> Optional<R> ifResponding(String address, Supplier<R> request) {
        try {
            return Optional.of(request.get());
        } catch (WaystationException | ManagementException e) {
            LOG.debug("{} does not respond: {}", address, e.toString());
            return Optional.empty();
        }
    }

    /**
     * Builds the state of broker groups that no controller manages, using only their replicas'
     * reports.
     */
    public static List<BrokerGroup> standalone(Map<String, List<ReplicaFacts>> facts) {
        return facts.entrySet().stream()
                .map(group -> standalone(group.getKey(), group.getValue()))
                .toList();
    }

    static BrokerGroup standalone(String name, List<ReplicaFacts> reports) {
        ReplicaFacts authority = newest(reports);
        return new BrokerGroup(
                name,
                authority.strategy(),
                text(authority.term()),
                authority.master(),
                reports.stream().map(ReplicaFacts::node).filter(node -> !node.isEmpty()).toList(),
                authority.inSync(),
                authority.minInSync(),
                Knowledge.ALONE,
                reports.stream()
                        .map(facts ->
                                replica(
                                        facts.node(),
                                        facts,
                                        authority,
                                        new Standing(
                                                authority.inSync().contains(facts.node()),
                                                false,
                                                false,
                                                false)))
                        .toList());
    }

    /**
     * Builds the state of a broker group that elects its own master. The controller's record
     * provides only the group's members. Those include the desired ones, because a new or rebuilt
     * replica is recorded only after it has become a voter.
     */
    static BrokerGroup selfElected(GroupRecord group, List<ReplicaFacts> reports) {
        ReplicaFacts authority = newest(reports);
        Map<String, ReplicaFacts> byNode = byNode(reports);
        Set<NodeId> members = new LinkedHashSet<>(group.desiredMembers());
        members.addAll(group.members());
        List<Replica> replicas = new ArrayList<>();
        for (String member : names(members)) {
            boolean inSync = authority.inSync().contains(member);
            boolean isDrained = group.isDrained(new NodeId(member));
            replicas.add(
                    replica(
                            member,
                            byNode.getOrDefault(member, ReplicaFacts.NONE),
                            authority,
                            new Standing(inSync, inSync && !isDrained, isDrained, false)));
        }
        return new BrokerGroup(
                group.group().value(),
                authority.strategy(),
                text(authority.term()),
                authority.master(),
                names(members),
                authority.inSync(),
                authority.minInSync(),
                Knowledge.SELF_ELECTED,
                replicas);
    }

    /**
     * Returns the replica report with the highest term. Among reports with the same term, the
     * master's is preferred.
     */
    public static ReplicaFacts newest(List<ReplicaFacts> reports) {
        return reports.stream()
                .max(
                        Comparator.comparing(ReplicaFacts::term)
                                .thenComparing(facts -> facts.state() == Replica.State.MASTER))
                .orElse(ReplicaFacts.NONE);
    }

    private static String text(Term term) {
        return term.equals(Term.NONE) ? "" : term.toString();
    }

    private static Map<String, ReplicaFacts> byNode(List<ReplicaFacts> reports) {
        Map<String, ReplicaFacts> byNode = new LinkedHashMap<>();
        reports.forEach(facts -> byNode.putIfAbsent(facts.node(), facts));
        return byNode;
    }

    /** Builds the state of a broker group whose master is elected by the controller. */
    static BrokerGroup decided(GroupRecord group, List<ReplicaFacts> reports) {
        NodeId master = group.master();
        Map<String, ReplicaFacts> byNode = byNode(reports);
        ReplicaFacts authority =
                master == null
                        ? ReplicaFacts.NONE
                        : byNode.getOrDefault(master.value(), ReplicaFacts.NONE);
        ReplicaFacts anyReplica =
                reports.stream()
                        .filter(facts -> !facts.strategy().isEmpty())
                        .findFirst()
                        .orElse(ReplicaFacts.NONE);
        return new BrokerGroup(
                group.group().value(),
                group.options().getOrDefault(GroupOptions.STRATEGY, anyReplica.strategy()),
                text(group.term()),
                master == null ? "" : master.value(),
                names(group.members()),
                names(group.inSync()),
                minInSync(group, anyReplica),
                Knowledge.valueOf(group.phase().name()),
                group.members().stream()
                        .map(member ->
                                replica(
                                        member.value(),
                                        byNode.getOrDefault(member.value(), ReplicaFacts.NONE),
                                        authority,
                                        standing(group, member)))
                        .toList());
    }

    /**
     * Returns {@code minInSync} from the configuration document, or else from a replica's own
     * settings.
     */
    private static int minInSync(GroupRecord group, ReplicaFacts anyReplica) {
        String desired = group.options().get("minInSync");
        return desired == null ? anyReplica.minInSync() : GroupOptions.minInSyncOf(desired);
    }

    /** The controller's assessment of a replica. */
    private record Standing(boolean inSync, boolean electable, boolean drained, boolean inDoubt) {}

    private static Standing standing(GroupRecord group, NodeId member) {
        boolean inSync = group.inSync().contains(member);
        boolean isKnown = group.registrations().containsKey(member);
        return new Standing(
                inSync,
                group.isElectable(member),
                group.isDrained(member),
                group.leftInDoubt().contains(member)
                        || (inSync
                                && isKnown
                                && !group.hasAllCommitted(member)
                                && group.phase() == GroupRecord.Phase.SETTLED));
    }

    private static Replica replica(
            String node, ReplicaFacts facts, ReplicaFacts master, Standing standing) {
        boolean isComparable = facts.appended() >= 0 && master.appended() >= 0;
        return new Replica(
                node,
                facts.zone(),
                facts.address(),
                facts.state(),
                standing.inSync,
                standing.electable && !facts.isDiverged() && !facts.isRelayed(),
                standing.drained,
                standing.inDoubt,
                facts.committed(),
                facts.appended(),
                isComparable ? Math.max(0, master.logged() - facts.logged()) : -1);
    }

    private static List<String> names(Collection<NodeId> nodes) {
        return nodes.stream().map(NodeId::value).toList();
    }
}
