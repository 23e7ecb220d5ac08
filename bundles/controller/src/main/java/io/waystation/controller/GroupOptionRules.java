package io.waystation.controller;

import io.waystation.spi.Check;
import io.waystation.spi.replication.ZonePolicy;

import java.util.Map;

/** Validates group options against each other and against the topology. */
public final class GroupOptionRules {
    private GroupOptionRules() {}

    /**
     * Checks that a change of the configuration document leaves every group able to accept writes.
     *
     * @param values the whole document after the change; each value is valid by itself
     * @return the state after the change
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) if it does not
     */
    public static ControllerState check(ControllerState state, Map<String, String> values) {
        long revision = state.configuration().revision();
        ControllerState next =
                state.apply(
                                new ReplaceConfiguration(
                                        Long.MIN_VALUE, "", 0, revision, Revision.NONE, values))
                        .state();
        for (GroupRecord group : next.groups().values()) {
            GroupRecord before = state.groups().getOrDefault(group.group(), group);
            ZonePolicy policy = ZonePolicy.of(group.options());
            Check.input(
                    !lacksZones(group) || lacksZones(before),
                    "Group %s would refuse all writes: minZones is %s, but its replicas %s are in"
                            + " the zones %s. Add a replica in another zone, or lower minZones.",
                    group.group(),
                    policy.minZones(),
                    group.wanted(),
                    policy.zonesOf(group.wanted()));
        }
        return next;
    }

    private static boolean lacksZones(GroupRecord group) {
        return ZonePolicy.of(group.options()).refuses(group.wanted());
    }
}
