package io.waystation.controller;

import io.waystation.spi.NodeId;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

/**
 * A command that adds or removes one controller voter. Like {@link GroupCommand.Reaffirm}, it
 * invalidates the voters' pending agreements to hold master elections.
 *
 * <p>All master leases granted by an earlier voter set must have expired before the leader proposes
 * this command. The leader therefore first confirms that a majority of the voters has been using
 * the current set for longer than the duration of a lease promise.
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
