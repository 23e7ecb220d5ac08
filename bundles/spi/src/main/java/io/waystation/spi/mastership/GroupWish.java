package io.waystation.spi.mastership;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The desired state of a self-electing group, on which its strategy converges.
 *
 * @param members the desired members, preferred master first
 * @param drained nodes that should not be master while another can be
 * @param options as in {@link GroupDecision}
 * @param era the current strategy epoch
 */
public record GroupWish(
        List<NodeId> members, Set<NodeId> drained, Map<String, String> options, Era era) {
    public GroupWish {
        members = List.copyOf(members);
        drained = Set.copyOf(drained);
        options = Collections.unmodifiableMap(new TreeMap<>(options));
    }
}
