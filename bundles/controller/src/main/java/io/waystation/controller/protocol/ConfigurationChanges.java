package io.waystation.controller.protocol;

import io.waystation.controller.Configuration;
import io.waystation.controller.ConfigurationCatalogue;
import io.waystation.controller.ConfigurationDocument;
import io.waystation.controller.ConfigurationDocument.Outcome;
import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupOptionRules;
import io.waystation.controller.ReplaceConfiguration;
import io.waystation.controller.Revision;
import io.waystation.controller.Verdict;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.topology.Topology;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Has the configuration document changed: asks for a whole new content in place of the one that was
 * seen, again and again, and looks whose revision it became.
 */
final class ConfigurationChanges implements ConfigurationDocument {
    private final Inquiries inquiries;
    private final NodeMastership node;

    ConfigurationChanges(Inquiries inquiries, NodeMastership node) {
        this.inquiries = inquiries;
        this.node = node;
    }

    @Override
    public CompletionStage<Configuration> read() {
        return inquiries.view().thenApply(view -> view.state().configuration());
    }

    @Override
    public CompletionStage<Outcome> change(
            long seenRevision, String author, Map<String, Optional<String>> changes) {
        return replace(
                seenRevision,
                now -> {
                    Map<String, String> values = new TreeMap<>(now.values());
                    changes.forEach(
                            (key, value) -> values.compute(key, (same, old) -> value.orElse(null)));
                    return command(seenRevision, author, Revision.NONE, values);
                });
    }

    @Override
    public CompletionStage<Outcome> rollBack(long seenRevision, String author, long toRevision) {
        return replace(
                seenRevision,
                now ->
                        command(
                                seenRevision,
                                author,
                                toRevision,
                                now.valuesAt(toRevision)
                                        .orElseThrow(
                                                () ->
                                                        refused(
                                                                "Revision "
                                                                        + toRevision
                                                                        + " is not known"))));
    }

    private ReplaceConfiguration command(
            long seenRevision, String author, long rollsBackTo, Map<String, String> values) {
        return new ReplaceConfiguration(
                node.environment().random().nextLong(),
                author,
                node.environment().clock().wallMs(),
                seenRevision,
                rollsBackTo,
                values);
    }

    private CompletionStage<Outcome> replace(
            long seenRevision, Function<Configuration, ReplaceConfiguration> draft) {
        return inquiries
                .view()
                .thenCompose(
                        view -> {
                            Configuration now = view.state().configuration();
                            if (now.revision() != seenRevision) {
                                return done(new Outcome.Overtaken(now));
                            }
                            ReplaceConfiguration command = draft.apply(now);
                            if (command.values().equals(now.values())) {
                                return done(new Outcome.Done(now));
                            }
                            check(command, view.state());
                            return pursue(command);
                        });
    }

    private static CompletionStage<Outcome> done(Outcome outcome) {
        return CompletableFuture.completedStage(outcome);
    }

    /** Voters take what they are asked for: they look at order and bounds alone. */
    private void check(ReplaceConfiguration command, ControllerState state) {
        Configuration.difference(state.configuration().values(), command.values())
                .forEach(
                        (key, change) -> {
                            if (change.after() != null) {
                                ConfigurationCatalogue.check(key, change.after(), state);
                                ConfigurationCatalogue.checkLevel(
                                        key, node.environment().features());
                                checkNotRemoved(key, command.values(), state.topology());
                            }
                        });
        GroupOptionRules.check(state, command.values());
        if (state.apply(command).verdict() == Verdict.INVALID) {
            throw refused("The configuration is too large, or a text in it too long");
        }
    }

    /** A rollback in particular could otherwise move replicas or votes to a node that is gone. */
    private static void checkNotRemoved(String key, Map<String, String> values, Topology topology) {
        if (key.equals(Configuration.VOTERS) || key.endsWith("." + Configuration.MEMBERS)) {
            for (NodeId node : Configuration.nodes(values, key)) {
                if (topology.removedNodes().contains(node)) {
                    throw refused(key + " names node " + node + ", which was decommissioned");
                }
            }
        }
    }

    private CompletionStage<Outcome> pursue(ReplaceConfiguration command) {
        return Pursuit.of(
                node,
                inquiries,
                command,
                state ->
                        state.configuration().revision() == command.expectedRevision()
                                ? Optional.empty()
                                : Optional.of(outcome(command, state.configuration())));
    }

    private static Outcome outcome(ReplaceConfiguration command, Configuration now) {
        Revision next = now.since(command.expectedRevision()).getFirst();
        return next.request() == command.request()
                ? new Outcome.Done(now)
                : new Outcome.Overtaken(now);
    }

    private static WaystationException refused(String message) {
        return new WaystationException(Category.ERROR, message);
    }
}
