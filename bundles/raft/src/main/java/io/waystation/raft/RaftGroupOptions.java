package io.waystation.raft;

import io.waystation.spi.Check;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The options for opening this node's member of a Raft group.
 *
 * @param name the name of the group and of its transport channel: 1 to 64 letters, digits, {@code
 *     _} or {@code -}. A node has at most one member of a group
 * @param self this node's member; its number must match {@link RaftGroups#number} if that is
 *     present
 * @param founders the initial voters, including this member, or empty to join an existing group.
 *     After the first start, the membership is read from the log
 * @param directory the directory for the log, term, vote and snapshots; it is created if missing
 */
public record RaftGroupOptions(
        String name, RaftMember self, List<RaftMember> founders, Path directory, RaftTimes times) {
    private static final Pattern NAME_PATTERN = Pattern.compile("[A-Za-z0-9_-]{1,64}");

    public RaftGroupOptions {
        checkName(name);
        founders = List.copyOf(founders);
    }

    static void checkName(String name) {
        Check.input(
                NAME_PATTERN.matcher(name).matches(),
                "illegal name '%s' of a Raft group: 1-64 letters, digits, _ -",
                name);
    }
}
