package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.GroupCommand.Configure;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.Revision;
import io.waystation.controller.protocol.Message.Placed;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.controller.protocol.Message.Wished;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.mastership.Placement;
import io.waystation.spi.topology.GroupDefinition;
import io.waystation.spi.topology.Topology;

import org.jspecify.annotations.Nullable;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which nodes belong to each group, for the voter that leads: when they may come and go, and that
 * they learn of it.
 */
final class GroupMembers {
    private static final long PLACE_AGAIN_NS = 1_000_000_000;

    private final VoterPorts ports;
    private final HeardReplicas heard;
    private final SelfElectedGroups selfElected = new SelfElectedGroups();
    private final Map<GroupName, Map<NodeId, Long>> placedNs = new HashMap<>();

    GroupMembers(VoterPorts ports, HeardReplicas heard) {
        this.ports = ports;
        this.heard = heard;
    }

    /** The change towards who is wanted that can be made now; null when there is none. */
    @Nullable ControllerCommand change(GroupRecord group, Configuration configuration) {
        List<NodeId> wanted = group.wanted();
        if (group.isSelfElected()) {
            List<NodeId> told = selfElected.members(group.group(), wanted);
            if (told.isEmpty()) {
                return null;
            }
            return told.containsAll(wanted) || group.options().containsKey(Configuration.MEMBERS)
                    ? new Configure(group.group(), told)
                    : keepWanted(group, configuration);
        }
        return mayBecome(group, wanted) ? new Configure(group.group(), wanted) : null;
    }

    /**
     * Writes the desired members into the configuration. Until then they are the actual members,
     * which lack a replica while it rejoins under a new member id: it would be removed for good.
     */
    private ReplaceConfiguration keepWanted(GroupRecord group, Configuration configuration) {
        Map<String, String> values = new HashMap<>(configuration.values());
        values.put(
                Configuration.key(group.group(), Configuration.MEMBERS),
                group.wanted().stream().map(NodeId::value).collect(Collectors.joining("+")));
        // Equal commands within a second, so that a proposal in flight is not repeated each tick.
        long timeMs = ports.wallMs() / 1_000 * 1_000;
        long revision = configuration.revision();
        return new ReplaceConfiguration(
                timeMs + revision, "controller", timeMs, revision, Revision.NONE, values);
    }

    /** Nobody who has all goes while one that has, and stays, is not heard of. */
    private boolean mayBecome(GroupRecord group, List<NodeId> wanted) {
        return wanted.containsAll(group.inSync())
                || group.inSync().stream()
                        .filter(wanted::contains)
                        .allMatch(heard.ends(group, ports.nowNs())::containsKey);
    }

    /** Members that are not heard of may not know that they are. */
    void invite(GroupRecord group, Topology topology) {
        if (group.isSelfElected() && selfElected.isKnown(group.group())) {
            List<NodeId> wanted = group.wanted();
            wanted.stream()
                    .filter(node -> !selfElected.isHeard(group.group(), node, ports.nowNs()))
                    .forEach(node -> place(group, wanted, node));
        } else if (!group.isNew() || isCreated(group, topology)) {
            Set<NodeId> reachable = heard.ends(group, ports.nowNs()).keySet();
            group.members().stream()
                    .filter(member -> !reachable.contains(member))
                    .forEach(member -> place(group, group.members(), member));
        }
    }

    /**
     * Returns whether a group is unaffected by leaving nodes, or all its other replicas are
     * running.
     */
    boolean canSpare(GroupRecord group, Set<NodeId> leaving) {
        return Collections.disjoint(group.wanted(), leaving)
                || group.wanted().stream()
                        .allMatch(node -> leaving.contains(node) || isRunning(group, node));
    }

    private boolean isRunning(GroupRecord group, NodeId node) {
        return group.isSelfElected()
                ? selfElected.isHeard(group.group(), node, ports.nowNs())
                : heard.ends(group, ports.nowNs()).containsKey(node);
    }

    /** Such a group is in no settings file, so even its first members must be notified. */
    private static boolean isCreated(GroupRecord group, Topology topology) {
        GroupDefinition definition = topology.groups().get(group.group());
        return definition != null && definition.origin() == GroupDefinition.Origin.CREATED;
    }

    /** Tells a node that it is no member. */
    void dismiss(GroupRecord group, NodeId node) {
        place(group, group.members(), node);
    }

    /** Tells a node who are members, each second at the most. */
    private void place(GroupRecord group, List<NodeId> members, NodeId node) {
        Map<NodeId, Long> told = placedNs.computeIfAbsent(group.group(), key -> new HashMap<>());
        Long lastNs = told.get(node);
        if (lastNs == null || ports.nowNs() - lastNs > PLACE_AGAIN_NS) {
            told.put(node, ports.nowNs());
            ports.send(node, new Placed(new Placement(group.group(), members)));
        }
    }

    /** Whoever is no member any more learns of it as others do; a master first moves them there. */
    void hear(NodeId from, SelfElected asked, GroupRecord group) {
        if (group.isSelfElected()) {
            selfElected.hear(from, asked, ports.nowNs());
        }
        ports.send(from, new Wished(group.group(), group.wish()));
        if (!group.wanted().contains(from) && !group.members().contains(from)) {
            dismiss(group, from);
        }
    }

    /** Another strategy goes on: what replicas have told is over. */
    void forget(GroupName group) {
        selfElected.forget(group);
    }

    /** Replicas that elect by themselves, as far as they have just been heard of. */
    List<ReplicaView> selfElected(GroupRecord group) {
        return group.isSelfElected()
                ? selfElected.replicas(group.group(), ports.nowNs())
                : List.of();
    }
}
