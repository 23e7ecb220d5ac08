package io.waystation.management.cluster;

import io.waystation.management.connect.BrokerGroup;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Spreads masters over nodes: no node is to be master of two groups more than another that could
 * take one of them. Each group moves once at most.
 */
public final class MasterBalance {

    /** How many groups each node is master of; changes with what is planned. */
    private final Map<String, Integer> mastered = new HashMap<>();

    private final List<BrokerGroup> left;

    private MasterBalance(List<BrokerGroup> groups) {
        left = new ArrayList<>(groups);
        groups.forEach(group -> mastered.merge(group.master(), 1, Integer::sum));
    }

    /** The hand-overs that it takes; none when masters are spread, as far as replicas allow. */
    public static List<HandOver> plan(List<BrokerGroup> groups) {
        MasterBalance balance = new MasterBalance(groups);
        List<HandOver> planned = new ArrayList<>();
        for (Optional<HandOver> next = balance.next(); next.isPresent(); next = balance.next()) {
            planned.add(next.get());
        }
        return planned;
    }

    /** The one that helps most; of those, one to the preferred master of its group. */
    private Optional<HandOver> next() {
        HandOver best = null;
        int most = 0;
        for (BrokerGroup group : left) {
            for (String member : group.members()) {
                int difference = count(group.master()) - count(member);
                int gain = 2 * difference + (member.equals(group.members().getFirst()) ? 1 : 0);
                HandOver planned = HandOver.of(group, member);
                if (difference > 1 && gain > most && planned.isPossible()) {
                    most = gain;
                    best = planned;
                }
            }
        }
        Optional<HandOver> found = Optional.ofNullable(best);
        found.ifPresent(this::take);
        return found;
    }

    private void take(HandOver planned) {
        left.removeIf(group -> group.name().equals(planned.group()));
        mastered.merge(planned.from(), -1, Integer::sum);
        mastered.merge(planned.to(), 1, Integer::sum);
    }

    private int count(String node) {
        return mastered.getOrDefault(node, 0);
    }
}
