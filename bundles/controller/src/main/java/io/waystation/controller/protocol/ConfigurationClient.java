package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ControllerErrors;
import io.waystation.controller.ControllerState;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.Verdict;
import io.waystation.controller.admin.ConfigurationDocument;
import io.waystation.controller.admin.ConfigurationDocument.Outcome;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.controller.options.GroupOptionRules;
import io.waystation.internal.topology.Topology;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Changes the configuration document from any node. It submits the complete new content with the
 * expected revision, and retries until the revision changes. The new revision's request id then
 * shows whether this change or a concurrent one was applied.
 */
final class ConfigurationClient implements ConfigurationDocument {
    private final AdminClient admin;
    private final NodeMastership node;

    ConfigurationClient(AdminClient admin, NodeMastership node) {
        this.admin = admin;
        this.node = node;
    }

    @Override
    public CompletionStage<Configuration> read() {
        return admin.view().thenApply(view -> view.state().configuration());
    }

    @Override
    public CompletionStage<Outcome> change(
            long expectedRevision, String author, Map<String, Optional<String>> changes) {
        return replace(
                expectedRevision,
                current -> {
                    Map<String, String> values = new TreeMap<>(current.values());
                    changes.forEach((key, value) ->
                            values.compute(key, (sameKey, old) -> value.orElse(null)));
                    return command(expectedRevision, author, Revision.NONE, values);
                });
    }

    @Override
    public CompletionStage<Outcome> rollBack(
            long expectedRevision, String author, long toRevision) {
        return replace(
                expectedRevision,
                current ->
                        command(
                                expectedRevision,
                                author,
                                toRevision,
                                current.valuesAfterRollBack(toRevision)
                                        .orElseThrow(() ->
                                                refused(ControllerErrors.noRevision(toRevision)))));
    }

    private ReplaceConfiguration command(
            long expectedRevision, String author, long rollsBackTo, Map<String, String> values) {
        return new ReplaceConfiguration(
                node.environment().random().nextLong(),
                author,
                node.environment().clock().wallMs(),
                expectedRevision,
                rollsBackTo,
                values);
    }

    private CompletionStage<Outcome> replace(
            long expectedRevision, Function<Configuration, ReplaceConfiguration> draft) {
        return admin.view()
                .thenCompose(view -> {
                    Configuration current = view.state().configuration();
                    if (current.revision() != expectedRevision) {
                        return completed(new Outcome.Conflict(current));
                    }
                    ReplaceConfiguration command = draft.apply(current);
                    if (command.values().equals(current.values())) {
                        return completed(new Outcome.Applied(current));
                    }
                    check(command, view.state());
                    return submit(command);
                });
    }

    private static CompletionStage<Outcome> completed(Outcome outcome) {
        return CompletableFuture.completedStage(outcome);
    }

    /**
     * Validates a change before it is submitted, because voters check only the revision and the
     * size limits.
     */
    private void check(ReplaceConfiguration command, ControllerState state) {
        Configuration.difference(state.configuration().values(), command.values())
                .forEach((key, change) -> {
                    if (change.after() != null) {
                        ConfigurationCatalogue.check(key, change.after(), state);
                        ConfigurationCatalogue.checkLevel(
                                key, change.after(), node.environment().features());
                        checkNotRemoved(key, command.values(), state.topology());
                    }
                });
        GroupOptionRules.check(state, command.values());
        if (state.apply(command).verdict() == Verdict.INVALID) {
            throw refused(
                    Text.of(
                                    "CONFIGURATION_SIZE",
                                    "The configuration is too large, or a text in it too long")
                            .at("value"));
        }
    }

    /**
     * Rejects a list of members or voters that contains a decommissioned node. This matters most
     * for a rollback, because an old revision may still list the node.
     */
    private static void checkNotRemoved(String key, Map<String, String> values, Topology topology) {
        if (key.equals(Configuration.VOTERS) || key.endsWith("." + Configuration.MEMBERS)) {
            for (NodeId node : Configuration.nodes(values, key)) {
                if (topology.removedNodes().contains(node)) {
                    throw refused(
                            Text.of(
                                            "OPTION_NODE_DECOMMISSIONED",
                                            "{0} names node {1}, which was decommissioned",
                                            key,
                                            node)
                                    .at("value"));
                }
            }
        }
    }

    private CompletionStage<Outcome> submit(ReplaceConfiguration command) {
        return RetryingCommand.submit(
                node,
                admin,
                command,
                state ->
                        state.configuration().revision() == command.expectedRevision()
                                ? Optional.empty()
                                : Optional.of(outcome(command, state.configuration())));
    }

    private static Outcome outcome(ReplaceConfiguration command, Configuration current) {
        Revision next = current.since(command.expectedRevision()).getFirst();
        return next.requestId() == command.requestId()
                ? new Outcome.Applied(current)
                : new Outcome.Conflict(current);
    }

    private static WaystationException refused(Text message) {
        return new WaystationException(Category.ERROR, message);
    }
}
