package io.waystation.management.core.rpc;

import io.waystation.management.ManagementException;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/**
 * The outcome of one call on each of several nodes, in the order in which the nodes were given. A
 * node has either a response or a failure. After a failure its state is unknown, so a status must
 * name that node and must not count it as healthy or empty. Immutable.
 */
public final class NodeOutcomes<R> {
    sealed interface Outcome<R> {}

    record Responded<R>(String node, R response) implements Outcome<R> {}

    record Unknown<R>(String node, ManagementException cause) implements Outcome<R> {}

    private final List<Outcome<R>> outcomes;

    NodeOutcomes(List<Outcome<R>> outcomes) {
        this.outcomes = outcomes;
    }

    /** Returns a new map of the responses by node, without the nodes whose call failed. */
    public Map<String, R> responses() {
        Map<String, R> responses = new LinkedHashMap<>();
        for (Outcome<R> outcome : outcomes) {
            if (outcome instanceof Responded<R>(String node, R response)) {
                responses.put(node, response);
            }
        }
        return responses;
    }

    /** Returns a new map of the failures by node, as {@link NodeCalls#call} would throw them. */
    public Map<String, ManagementException> failures() {
        Map<String, ManagementException> failures = new LinkedHashMap<>();
        for (Outcome<R> outcome : outcomes) {
            if (outcome instanceof Unknown<R>(String node, ManagementException cause)) {
                failures.put(node, cause);
            }
        }
        return failures;
    }

    /** Returns one value for every node, from its name and either its response or its failure. */
    public <T> List<T> map(
            BiFunction<String, R, T> responded,
            BiFunction<String, ManagementException, T> unknown) {
        return outcomes.stream()
                .map(outcome ->
                        switch (outcome) {
                            case Responded<R>(String node, R response) ->
                                    responded.apply(node, response);
                            case Unknown<R>(String node, ManagementException cause) ->
                                    unknown.apply(node, cause);
                        })
                .toList();
    }
}
