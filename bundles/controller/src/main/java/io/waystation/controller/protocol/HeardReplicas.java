package io.waystation.controller.protocol;

import io.waystation.controller.GroupRecord;
import io.waystation.controller.LastWord;
import io.waystation.controller.RecoveryWait;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.LogEnd;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** What one voter has heard of replicas. Not thread-safe. */
final class HeardReplicas {
    /** A replica that was heard of so lately can be elected. */
    private static final long REACHABLE_NS = 350_000_000;

    private final Map<GroupName, Map<NodeId, LastBeat>> beats = new HashMap<>();
    private final Map<GroupName, Set<NodeId>> unavailable = new HashMap<>();

    /**
     * @param position the furthest at which its log ever ended, though it may have lost it since
     * @param limit the furthest up to which it could answer producers alone
     * @param firstNs when this incarnation of the replica was first heard
     */
    private record LastBeat(
            ReplicaBeat beat,
            long timeNs,
            boolean isConnected,
            long position,
            long limit,
            long firstNs) {

        static LastBeat of(@Nullable LastBeat before, ReplicaBeat beat, long nowNs) {
            long position = beat.end().position();
            return new LastBeat(
                    beat,
                    nowNs,
                    true,
                    before == null ? position : Math.max(before.position, position),
                    before == null ? beat.limit() : Math.max(before.limit, beat.limit()),
                    before != null && before.beat.start() == beat.start() ? before.firstNs : nowNs);
        }

        LastBeat disconnected() {
            return new LastBeat(beat, timeNs, false, position, limit, firstNs);
        }
    }

    void hear(NodeId node, ReplicaBeat beat, long nowNs) {
        unavailable(beat.group()).remove(node);
        beats.computeIfAbsent(beat.group(), key -> new HashMap<>())
                .compute(node, (key, before) -> LastBeat.of(before, beat, nowNs));
    }

    /** A node cannot open its replica of a group. */
    void unavailable(NodeId node, GroupName group) {
        unavailable(group).add(node);
    }

    private Set<NodeId> unavailable(GroupName group) {
        return unavailable.computeIfAbsent(group, key -> new TreeSet<>());
    }

    /** Nothing on that node can be reached before it is heard again. */
    void disconnected(NodeId node) {
        unavailable.values().forEach(nodes -> nodes.remove(node));
        beats.values()
                .forEach(
                        ofGroup ->
                                ofGroup.computeIfPresent(node, (key, last) -> last.disconnected()));
    }

    /** Of replicas that can be reached: the ends of their logs, as they last told. */
    Map<NodeId, LogEnd> ends(GroupRecord group, long nowNs) {
        Map<NodeId, LogEnd> ends = new TreeMap<>();
        reachable(group, nowNs).forEach((node, beat) -> ends.put(node, beat.end()));
        return ends;
    }

    /** Returns what an election among restarted replicas needs to know. */
    RecoveryWait.Reports reports(GroupRecord group, long nowNs) {
        Map<NodeId, ReplicaBeat> reachable = reachable(group, nowNs);
        Map<NodeId, Long> unverified = new TreeMap<>();
        beats.getOrDefault(group.group(), Map.of())
                .forEach(
                        (node, last) -> {
                            if (reachable.containsKey(node) && last.beat().isUnverified()) {
                                unverified.put(node, last.firstNs());
                            }
                        });
        return new RecoveryWait.Reports(unverified, Set.copyOf(unavailable(group.group())));
    }

    /** What those replicas last said, for people. */
    List<ReplicaView> views(GroupRecord group, long nowNs) {
        return reachable(group, nowNs).entrySet().stream()
                .map(each -> view(each.getKey(), each.getValue()))
                .toList();
    }

    private static ReplicaView view(NodeId node, ReplicaBeat beat) {
        Map<String, String> options = new TreeMap<>(beat.options());
        options.remove(ReplicaBeat.UNVERIFIED);
        return new ReplicaView(beat.group(), node, beat.version(), options, beat.end());
    }

    /** Those of a group that were heard of lately, in the life that is known. */
    private Map<NodeId, ReplicaBeat> reachable(GroupRecord group, long nowNs) {
        Map<NodeId, ReplicaBeat> reachable = new TreeMap<>();
        beats.getOrDefault(group.group(), Map.of())
                .forEach(
                        (node, last) -> {
                            boolean isLate = nowNs - last.timeNs() >= REACHABLE_NS;
                            if (last.isConnected()
                                    && !isLate
                                    && group.isRegistered(node, last.beat().start())) {
                                reachable.put(node, last.beat());
                            }
                        });
        return reachable;
    }

    /** Of all replicas that were ever heard of in this life of the voter. */
    List<LastWord> lastWords(long nowNs) {
        List<LastWord> words = new ArrayList<>();
        beats.forEach(
                (group, ofGroup) ->
                        ofGroup.forEach(
                                (node, last) ->
                                        words.add(
                                                new LastWord(
                                                        group,
                                                        node,
                                                        last.position(),
                                                        last.limit(),
                                                        (nowNs - last.timeNs()) / 1_000_000))));
        return words;
    }
}
