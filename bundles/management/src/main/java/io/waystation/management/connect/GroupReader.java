package io.waystation.management.connect;

import io.waystation.client.Admin;
import io.waystation.client.WaystationException;
import io.waystation.controller.ControllerView;
import io.waystation.controller.GroupRecord;
import io.waystation.management.ManagementException;
import io.waystation.management.connect.BrokerGroup.Knowledge;
import io.waystation.management.state.Controller;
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
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BiFunction;

/**
 * Puts together what the controller has decided about groups and what their replicas say of
 * themselves. Any thread.
 */
public final class GroupReader {

    private static final Logger LOG = LoggerFactory.getLogger(GroupReader.class);

    private final Cluster cluster;
    private final Controller controller;

    /**
     * What was learned about one time.
     *
     * @param view null on a node that is alone
     * @param replicas the status of the replicas that have a route, by group
     */
    public record Reading(
            @Nullable ControllerView view,
            List<BrokerGroup> groups,
            Map<String, List<ReplicaFacts>> replicas) {}

    public GroupReader(Cluster cluster, Controller controller) {
        this.cluster = cluster;
        this.controller = controller;
    }

    public Reading read() {
        ControllerView view = controller.view().orElse(null);
        return reading(view, ask());
    }

    /** The same, with what a majority of the voters has heard of replicas last. */
    public Reading readWidely() {
        return reading(controller.wideView().orElse(null), ask());
    }

    /**
     * What the controller says of those that have been asked.
     *
     * @throws ManagementException FAILED while no voter leads
     */
    public List<BrokerGroup> groups(Map<String, List<ReplicaFacts>> facts) {
        return reading(controller.view().orElse(null), facts).groups();
    }

    private static Reading reading(
            @Nullable ControllerView view, Map<String, List<ReplicaFacts>> facts) {
        if (view == null) {
            return new Reading(view, alone(facts), facts);
        }
        List<BrokerGroup> groups = new ArrayList<>();
        for (GroupRecord group : view.state().groups().values()) {
            String name = group.group().value();
            List<ReplicaFacts> said = facts.getOrDefault(name, List.of());
            // Replicas of a strategy that elects by itself never report to the controller.
            boolean isDecided = !group.registrations().isEmpty() || said.isEmpty();
            groups.add(isDecided ? decided(group, said) : selfElected(group, said));
        }
        return new Reading(view, groups, facts);
    }

    /** What all replicas say that the name servers know, by group. */
    public Map<String, List<ReplicaFacts>> ask() {
        return ask(Admin::brokerRuntime);
    }

    /**
     * The same with another question.
     *
     * @param question to a broker at an address
     */
    public Map<String, List<ReplicaFacts>> ask(
            BiFunction<Admin, String, Map<String, String>> question) {
        Admin admin = cluster.admin();
        Collection<BrokerData> brokers = admin.cluster().brokers().values();
        Map<String, List<CompletableFuture<ReplicaFacts>>> asked = new TreeMap<>();
        // One that hangs does not hold up the others.
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (BrokerData broker : brokers) {
                asked.put(
                        broker.brokerName(),
                        broker.addresses().values().stream()
                                .map(
                                        address ->
                                                CompletableFuture.supplyAsync(
                                                        () -> ask(admin, address, question),
                                                        threads))
                                .toList());
            }
        }
        Map<String, List<ReplicaFacts>> said = new LinkedHashMap<>();
        asked.forEach(
                (name, answers) ->
                        said.put(name, answers.stream().map(CompletableFuture::join).toList()));
        return said;
    }

    private static ReplicaFacts ask(
            Admin admin, String address, BiFunction<Admin, String, Map<String, String>> question) {
        try {
            return new ReplicaFacts(address, question.apply(admin, address));
        } catch (WaystationException e) {
            LOG.debug("{} does not respond: {}", address, e.toString());
            return new ReplicaFacts(address, Map.of());
        }
    }

    /** Groups that no controller looks after: their replicas are all there is to go by. */
    public static List<BrokerGroup> alone(Map<String, List<ReplicaFacts>> facts) {
        return facts.entrySet().stream()
                .map(group -> alone(group.getKey(), group.getValue()))
                .toList();
    }

    static BrokerGroup alone(String name, List<ReplicaFacts> said) {
        ReplicaFacts speaker = newest(said);
        return new BrokerGroup(
                name,
                speaker.strategy(),
                text(speaker.term()),
                speaker.master(),
                said.stream().map(ReplicaFacts::node).filter(node -> !node.isEmpty()).toList(),
                speaker.inSync(),
                speaker.minInSync(),
                Knowledge.ALONE,
                said.stream()
                        .map(
                                facts ->
                                        replica(
                                                facts.node(),
                                                facts,
                                                speaker,
                                                new Standing(
                                                        speaker.inSync().contains(facts.node()),
                                                        false,
                                                        false,
                                                        false)))
                        .toList());
    }

    /** A group of which the controller knows nothing but the members. */
    static BrokerGroup selfElected(GroupRecord group, List<ReplicaFacts> said) {
        ReplicaFacts speaker = newest(said);
        Map<String, ReplicaFacts> byNode = byNode(said);
        List<Replica> replicas = new ArrayList<>();
        for (String member : names(group.members())) {
            boolean inSync = speaker.inSync().contains(member);
            boolean isDrained = group.isDrained(new NodeId(member));
            replicas.add(
                    replica(
                            member,
                            byNode.getOrDefault(member, ReplicaFacts.NONE),
                            speaker,
                            new Standing(inSync, inSync && !isDrained, isDrained, false)));
        }
        return new BrokerGroup(
                group.group().value(),
                speaker.strategy(),
                text(speaker.term()),
                speaker.master(),
                names(group.members()),
                speaker.inSync(),
                speaker.minInSync(),
                Knowledge.SELF_ELECTED,
                replicas);
    }

    /** What is said in the highest term, by the master if it says something. */
    public static ReplicaFacts newest(List<ReplicaFacts> said) {
        return said.stream()
                .max(
                        Comparator.comparing(ReplicaFacts::term)
                                .thenComparing(facts -> facts.state() == Replica.State.MASTER))
                .orElse(ReplicaFacts.NONE);
    }

    private static String text(Term term) {
        return term.equals(Term.NONE) ? "" : term.toString();
    }

    private static Map<String, ReplicaFacts> byNode(List<ReplicaFacts> said) {
        Map<String, ReplicaFacts> byNode = new LinkedHashMap<>();
        said.forEach(facts -> byNode.putIfAbsent(facts.node(), facts));
        return byNode;
    }

    /** A group as the controller has it. */
    static BrokerGroup decided(GroupRecord group, List<ReplicaFacts> said) {
        NodeId master = group.master();
        Map<String, ReplicaFacts> byNode = byNode(said);
        ReplicaFacts speaker =
                master == null
                        ? ReplicaFacts.NONE
                        : byNode.getOrDefault(master.value(), ReplicaFacts.NONE);
        ReplicaFacts anybody =
                said.stream()
                        .filter(facts -> !facts.strategy().isEmpty())
                        .findFirst()
                        .orElse(ReplicaFacts.NONE);
        return new BrokerGroup(
                group.group().value(),
                group.options().getOrDefault(GroupOptions.STRATEGY, anybody.strategy()),
                text(group.term()),
                master == null ? "" : master.value(),
                names(group.members()),
                names(group.inSync()),
                minInSync(group, anybody),
                Knowledge.valueOf(group.phase().name()),
                group.members().stream()
                        .map(
                                member ->
                                        replica(
                                                member.value(),
                                                byNode.getOrDefault(
                                                        member.value(), ReplicaFacts.NONE),
                                                speaker,
                                                standing(group, member)))
                        .toList());
    }

    /** The configuration document goes before the nodes' own settings. */
    private static int minInSync(GroupRecord group, ReplicaFacts anybody) {
        String desired = group.options().get("minInSync");
        return desired == null ? anybody.minInSync() : Integer.parseInt(desired);
    }

    /** What the controller thinks of a replica. */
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
                                && !group.hasAll(member)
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
                standing.electable && !facts.isDiverged(),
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
