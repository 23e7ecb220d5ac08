package io.waystation.simulation;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerCommand;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ConfigurationDocument.Outcome;
import io.waystation.simulation.Violation.Rule;
import io.waystation.simulation.controller.SimulatedController;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Simulates operators who concurrently edit the cluster configuration through any node. They change
 * broker group options, group members and controller voters, and they drain nodes. Each response is
 * checked against the actual outcome of the change.
 */
final class Operators {
    private static final int ACT_ONE_IN = 40;
    private static final String MIN_IN_SYNC = Configuration.key(Incarnation.GROUP, "minInSync");
    private static final String MEMBERS =
            Configuration.key(Incarnation.GROUP, Configuration.MEMBERS);
    private static final String STRATEGY =
            Configuration.key(Incarnation.GROUP, GroupOptions.STRATEGY);
    private static final String LAG_MS = Configuration.key(Incarnation.GROUP, "inSyncLagMs");

    /**
     * The values that operators may set for {@code minInSync}. None is below the number of copies
     * that the invariant checks require.
     */
    private static final List<Optional<String>> MIN_IN_SYNC_VALUES =
            List.of(Optional.of("2"), Optional.of("3"), Optional.empty());

    private static final List<Optional<String>> STRATEGIES =
            List.of(Optional.of("sync"), Optional.of("async"), Optional.empty());

    private static final List<Optional<String>> LAGS =
            List.of(Optional.of("300"), Optional.of("2000"), Optional.empty());

    private final RandomGenerator random;
    private final SimulatedController controller;
    private final List<ClusterNode> nodes;
    private final boolean changeStrategy;
    private final Set<String> applied = new HashSet<>();
    private final Set<String> rejected = new HashSet<>();
    private int lastOperator;
    private @Nullable Violation wrongResponse;

    /**
     * Creates the operators.
     *
     * @param changeStrategy whether they also change the replication strategy
     */
    Operators(
            RandomGenerator random,
            SimulatedController controller,
            List<ClusterNode> nodes,
            boolean changeStrategy) {
        this.changeStrategy = changeStrategy;
        this.random = random;
        this.controller = controller;
        this.nodes = nodes;
        controller.observe(this::onCommandApplied);
    }

    /** Occasionally submits one or two random configuration changes. */
    void mayAct() {
        if (random.nextInt(ACT_ONE_IN) == 0) {
            for (int left = 1 + random.nextInt(2); left > 0; left--) {
                act(nodes.get(random.nextInt(nodes.size())));
            }
        }
    }

    private void act(ClusterNode node) {
        if (!node.isUp()) {
            return;
        }
        String author = "operator " + ++lastOperator;
        ConfigurationDocument document = node.configuration();
        var _ =
                document.read()
                        .thenCompose(now -> change(document, author, now))
                        .whenComplete((outcome, failure) -> checkResponse(author, outcome));
    }

    private CompletionStage<Outcome> change(
            ConfigurationDocument document, String author, Configuration seen) {
        if (changeStrategy && random.nextInt(3) == 0) {
            return document.change(
                    seen.revision(),
                    author,
                    Map.of(STRATEGY, STRATEGIES.get(random.nextInt(STRATEGIES.size()))));
        }
        if (random.nextInt(5) == 0 && seen.revision() > 0) {
            return document.rollBack(seen.revision(), author, seen.revision() - 1);
        }
        if (random.nextInt(3) == 0) {
            String node = nodes.get(random.nextInt(nodes.size())).id().value();
            return document.change(
                    seen.revision(),
                    author,
                    Map.of(
                            Configuration.drainedKey(node),
                            Optional.of("true").filter(drained -> random.nextBoolean())));
        }
        if (random.nextInt(3) == 0) {
            List<NodeId> voters = new ArrayList<>(controller.voters());
            Collections.shuffle(voters, random);
            return document.change(
                    seen.revision(),
                    author,
                    Map.of(
                            Configuration.VOTERS,
                            Optional.of(
                                    voters.subList(0, 1 + random.nextInt(voters.size())).stream()
                                            .map(NodeId::value)
                                            .collect(Collectors.joining("+")))));
        }
        if (random.nextInt(4) == 0) {
            List<ClusterNode> members = new ArrayList<>(nodes);
            if (random.nextBoolean()) {
                members.remove(random.nextInt(members.size()));
            }
            return document.change(
                    seen.revision(), author, Map.of(MEMBERS, Optional.of(names(members))));
        }
        return document.change(
                seen.revision(),
                author,
                Map.of(
                        MIN_IN_SYNC,
                                MIN_IN_SYNC_VALUES.get(random.nextInt(MIN_IN_SYNC_VALUES.size())),
                        LAG_MS, LAGS.get(random.nextInt(LAGS.size()))));
    }

    private static String names(List<ClusterNode> members) {
        return members.stream().map(node -> node.id().value()).collect(Collectors.joining("+"));
    }

    /**
     * Restores all nodes as group members, because a removed node cannot catch up and become
     * quiescent.
     */
    void restoreAllMembers() {
        Configuration now = controller.state().configuration();
        String all = names(nodes);
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        boolean isComplete = group != null && group.members().size() == nodes.size();
        if (!now.values().getOrDefault(MEMBERS, isComplete ? all : "").equals(all)) {
            Map<String, String> values = new HashMap<>(now.values());
            values.put(MEMBERS, all);
            lastOperator++;
            controller.commitNow(
                    new ReplaceConfiguration(
                            lastOperator,
                            "operator " + lastOperator,
                            0,
                            now.revision(),
                            Revision.NONE,
                            values));
        }
    }

    private void onCommandApplied(ControllerCommand command) {
        if (command instanceof ReplaceConfiguration replace) {
            Violation.unless(
                    applied.add(replace.author()) && !rejected.contains(replace.author()),
                    Rule.OPERATORS_ARE_TOLD,
                    "the change of %s was applied twice, or after it was rejected",
                    replace.author());
        }
    }

    /**
     * Checks the response to a configuration change. A null outcome means that the result is
     * unknown: the change may have been applied, or may be applied later.
     */
    private void checkResponse(String author, @Nullable Outcome outcome) {
        boolean isApplied = applied.contains(author);
        if (outcome instanceof Outcome.Conflict) {
            rejected.add(author);
            if (isApplied) {
                wrongResponse =
                        new Violation(
                                Rule.OPERATORS_ARE_TOLD,
                                author + " got a rejection for an applied change");
            }
        } else if (outcome instanceof Outcome.Applied done
                && !isApplied
                && done.current().since(0).stream()
                        .anyMatch(each -> each.author().equals(author))) {
            wrongResponse =
                    new Violation(
                            Rule.OPERATORS_ARE_TOLD,
                            author + " got a success for an unapplied change");
        }
    }

    /**
     * Checks that the operators' responses and the number of configuration revisions match the
     * changes that were actually applied.
     *
     * @throws Violation if an operator received a wrong response
     */
    void check() {
        if (wrongResponse != null) {
            throw wrongResponse;
        }
        Violation.unless(
                controller.state().configuration().revision() == applied.size(),
                Rule.OPERATORS_ARE_TOLD,
                "%s changes made revision %s",
                applied.size(),
                controller.state().configuration().revision());
    }

    /**
     * Returns whether the cluster configuration has taken effect: every replica uses the configured
     * options, the master is not on a drained node, and the controller has the configured voters.
     */
    boolean isConfigurationApplied() {
        Map<String, String> desired =
                controller.state().configuration().groupOptions(Incarnation.GROUP);
        GroupRecord group = controller.state().group(Incarnation.GROUP);
        NodeId master = group == null ? null : group.master();
        boolean isMasterLegal = group != null && master != null && group.isElectable(master);
        List<NodeId> voters = controller.state().configuration().voters();
        boolean votersMatch =
                voters.isEmpty()
                        || controller.state().voters().nodes().equals(new HashSet<>(voters));
        return isMasterLegal
                && votersMatch
                && nodes.stream().allMatch(node -> desired.equals(node.appliedOptions()));
    }
}
