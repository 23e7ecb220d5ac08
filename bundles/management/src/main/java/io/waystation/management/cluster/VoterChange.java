package io.waystation.management.cluster;

import io.waystation.controller.ConfigurationCatalogue;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Nodes that are to vote in the controller, or not to any more, before that is done.
 *
 * @param voters that there are afterwards
 * @param mayFail how many of them may be lost, and masters are still elected
 * @param effect what it means, for people
 * @param obstacle why it cannot be, for people; empty: it can
 */
public record VoterChange(List<String> voters, int mayFail, String effect, String obstacle) {

    public VoterChange {
        voters = List.copyOf(voters);
    }

    /**
     * @param cluster all nodes
     * @param wanted that vote or shall
     */
    static VoterChange adding(Set<String> cluster, Set<String> wanted, List<String> nodes) {
        Set<String> voters = new TreeSet<>(wanted);
        voters.addAll(nodes);
        String obstacle = "";
        for (String node : nodes) {
            if (!cluster.contains(node)) {
                obstacle = "there is no node " + node;
            } else if (wanted.contains(node)) {
                obstacle = node + " is already a voter";
            }
        }
        if (obstacle.isEmpty() && voters.size() > ConfigurationCatalogue.VOTERS_MAX) {
            obstacle = "more than %s voters".formatted(ConfigurationCatalogue.VOTERS_MAX);
        }
        return of(voters, obstacle);
    }

    /**
     * @param wanted that vote or shall
     */
    static VoterChange removing(Set<String> wanted, List<String> nodes) {
        Set<String> voters = new TreeSet<>(wanted);
        String obstacle = "";
        for (String node : nodes) {
            if (!voters.remove(node)) {
                obstacle =
                        "%s is not a voter; the voters are %s"
                                .formatted(node, String.join(", ", wanted));
            }
        }
        return of(voters, voters.isEmpty() ? "no voter would remain" : obstacle);
    }

    private static VoterChange of(Set<String> voters, String obstacle) {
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
     * @throws ManagementException INVALID with the obstacle
     */
    void check() {
        if (!obstacle.isEmpty()) {
            throw new ManagementException(Reason.INVALID, obstacle);
        }
    }
}
