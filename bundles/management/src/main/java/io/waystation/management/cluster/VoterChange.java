package io.waystation.management.cluster;

import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The preview of adding or removing controller voters.
 *
 * @param voters the voters after the change
 * @param mayFail the number of voters that can fail without preventing master elections
 * @param effect a human-readable description of the resulting fault tolerance
 * @param obstacle the failed precondition, in human-readable form; empty if the change is possible
 */
public record VoterChange(List<String> voters, int mayFail, String effect, Text obstacle) {

    public VoterChange {
        voters = List.copyOf(voters);
    }

    /**
     * Plans adding the given nodes as voters.
     *
     * @param cluster all nodes of the cluster
     * @param desired the desired voters before the change
     */
    static VoterChange adding(Set<String> cluster, Set<String> desired, List<String> nodes) {
        Set<String> voters = new TreeSet<>(desired);
        voters.addAll(nodes);
        Text obstacle = missing(nodes);
        for (String node : nodes) {
            if (!cluster.contains(node)) {
                obstacle = Text.of("VOTER_UNKNOWN", "there is no node {0}", node);
            } else if (desired.contains(node)) {
                obstacle = Text.of("ALREADY_VOTER", "{0} is already a voter", node);
            }
        }
        if (obstacle.isEmpty() && voters.size() > ConfigurationCatalogue.VOTERS_MAX) {
            obstacle =
                    Text.of(
                            "TOO_MANY_VOTERS",
                            "more than {0} voters",
                            ConfigurationCatalogue.VOTERS_MAX);
        }
        return of(voters, obstacle);
    }

    /**
     * Plans removing the given voters.
     *
     * @param desired the desired voters before the change
     */
    static VoterChange removing(Set<String> desired, List<String> nodes) {
        Set<String> voters = new TreeSet<>(desired);
        Text obstacle = missing(nodes);
        for (String node : nodes) {
            if (!voters.remove(node)) {
                obstacle =
                        Text.of(
                                "NOT_A_VOTER",
                                "{0} is not a voter; the voters are {1}",
                                node,
                                String.join(", ", desired));
            }
        }
        return of(
                voters,
                voters.isEmpty() ? Text.of("LAST_VOTER", "no voter would remain") : obstacle);
    }

    private static Text missing(List<String> nodes) {
        return nodes.isEmpty() ? Text.of("VOTERS_EMPTY", "Select at least one node") : Text.EMPTY;
    }

    private static VoterChange of(Set<String> voters, Text obstacle) {
        int mayFail = Math.max(0, (voters.size() - 1) / 2);
        return new VoterChange(List.copyOf(voters), mayFail, effect(voters, mayFail), obstacle);
    }

    private static String effect(Set<String> voters, int mayFail) {
        if (voters.size() == 1) {
            return "while %s is down no master can be elected; if its disk is lost, so is the configuration document"
                    .formatted(String.join("", voters));
        }
        String odd =
                voters.size() % 2 == 0
                        ? "; an even number of voters tolerates no more failures than one voter"
                                + " fewer"
                        : "";
        return "masters are elected while %s of %s voters run%s"
                .formatted(voters.size() - mayFail, voters.size(), odd);
    }

    /**
     * Checks that the change is possible.
     *
     * @throws ManagementException INVALID with the failed precondition
     */
    void check() {
        if (!obstacle.isEmpty()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
