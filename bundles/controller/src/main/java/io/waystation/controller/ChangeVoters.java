package io.waystation.controller;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A command that adds or removes one voter. Like {@link GroupCommand.Reaffirm}, it invalidates all
 * pending agreements to elections.
 *
 * <p>Before proposing it, the leader must have confirmed that a majority of the current voters has
 * known the current set for longer than a lease promise lasts, so that no lease still depends on an
 * earlier set.
 *
 * @param expectedVersion the version of the voter set to replace
 * @param members the new voters, as in {@link VoterSet}
 */
public record ChangeVoters(long expectedVersion, Map<NodeId, Integer> members)
        implements ControllerCommand {

    public ChangeVoters {
        members = Collections.unmodifiableMap(new TreeMap<>(members));
    }
}
