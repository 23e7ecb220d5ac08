package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.messages;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsField.COUNT;
import static io.waystation.wire.jms.JmsField.PROPERTIES;
import static io.waystation.wire.jms.JmsField.TRANSACTION;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.simulation.Seeds;
import io.waystation.simulation.replication.DelayedStrategy;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares random routes with a model, while they change under crashes, loss of mastership, refused
 * writes and dropped sockets. The model also decides which routes close a cycle.
 */
@Tag("simulation")
final class JmsRouteSimulationTest {
    /** The consumer queues of a saved virtual route and of the built-in one, by topic. */
    private static final Map<String, String> VIRTUAL =
            Map.of(
                    "topic://T.0", "queue://C.A.T.0",
                    "topic://T.1", "queue://C.A.T.1",
                    "topic://VirtualTopic.0", "queue://Consumer.A.VirtualTopic.0");

    private static final List<String> NAMES =
            Stream.of(
                            VIRTUAL.keySet(),
                            VIRTUAL.values(),
                            List.of("queue://Q.0", "queue://Q.1", "queue://R"))
                    .flatMap(names -> names.stream().sorted())
                    .toList();

    /** A route that selects the messages from {@code least} on. */
    private record Rule(boolean isForward, String from, List<String> to, int least) {
        boolean startsAt(String name) {
            return from.endsWith("*") ? name.startsWith(from.replace("*", "")) : from.equals(name);
        }
    }

    @Test
    void eachDestinationGetsWhatTheModelRoutesToItExactlyOnce() {
        List<Run> runs =
                Seeds.run(
                        Boolean.getBoolean("waystation.full") ? 100 : 5,
                        seed -> new Run(seed).run());
        assertTrue(runs.stream().anyMatch(run -> run.crashes > 0 && run.cycles > 0));
    }

    private static JmsAddress address(String name) {
        String plain = name.substring("queue://".length());
        return name.startsWith("queue") ? JmsAddress.queue(plain) : JmsAddress.topic(plain);
    }

    private static final class Run {
        final JmsNode node;
        final ModelClient client;
        final Map<String, List<String>> expected = new HashMap<>();
        Map<String, Rule> rules = Map.of();
        int crashes;
        int cycles;

        Run(long seed) {
            node = new JmsNode(seed);
            client = node.connect();
        }

        Run run() {
            client.putRoute("virtual copy topic://T.* queue://C.*.{name}");
            Map<String, Long> consumers = new LinkedHashMap<>();
            for (String name : NAMES) {
                consumers.put(name, client.open(vendor(address(name))));
                expected.put(name, new ArrayList<>());
            }
            node.faultRates = DelayedStrategy.FaultRates.FAULTY;
            node.crash();
            injectFaults();
            for (long step = 1; step <= 40; step++) {
                changeRoute();
                send(step);
            }
            node.faultRates = DelayedStrategy.FaultRates.STABLE;
            node.crash();
            consumers.forEach((name, consumer) ->
                    assertEquals(expected.get(name), client.consume(consumer), name));
            node.assertEmpty();
            return this;
        }

        private String pick() {
            return NAMES.get(node.random.nextInt(NAMES.size()));
        }

        private void changeRoute() {
            String name = "r" + node.random.nextInt(6);
            String from = node.random.nextInt(4) == 0 ? pick().replaceAll("\\d$", "*") : pick();
            Rule rule =
                    new Rule(
                            node.random.nextBoolean(),
                            from,
                            List.of(pick(), pick()),
                            node.random.nextInt(3));
            String text =
                    "%s %s %s %s n >= %d"
                            .formatted(
                                    name,
                                    rule.isForward ? "forward" : "copy",
                                    from,
                                    String.join(",", rule.to),
                                    rule.least);
            Map<String, Rule> before = rules;
            rules = new HashMap<>(before);
            rules.put(name, rule);
            if (NAMES.stream().anyMatch(each -> after(each, 9, new HashSet<>()).contains(each))) {
                assertFails(JmsError.INVALID_REQUEST, () -> client.putRoute(text));
                rules = before;
                cycles++;
            } else {
                client.putRoute(text);
            }
        }

        /** Adds the destinations to which a message goes on from one, and returns them. */
        private Set<String> after(String name, int n, Set<String> reached) {
            Stream.concat(
                            Stream.ofNullable(VIRTUAL.get(name)),
                            applying(name, n).flatMap(rule -> rule.to.stream()))
                    .filter(reached::add)
                    .forEach(next -> after(next, n, reached));
            return reached;
        }

        private Stream<Rule> applying(String name, int n) {
            return rules.values().stream().filter(rule -> rule.startsAt(name) && n >= rule.least);
        }

        /** Sends a message alone, in a transaction that commits, or in one that rolls back. */
        private void send(long step) {
            String name = pick();
            int n = node.random.nextInt(3);
            JmsFields sent = message(address(name), "m" + step).with(PROPERTIES, Map.of("n", n));
            int kind = node.random.nextInt(4);
            client.call(
                    JmsOperation.SEND, messages(sent).with(TRANSACTION, kind < 2 ? step : null));
            if (kind == 0) {
                client.call(JmsOperation.ROLLBACK, fields(TRANSACTION, step));
                return;
            }
            after(name, n, new HashSet<>(Set.of(name))).stream()
                    .filter(each -> applying(each, n).noneMatch(Rule::isForward))
                    .forEach(each -> expected.get(each).add("m" + step));
            if (kind == 1) {
                changeRoute();
                client.call(JmsOperation.COMMIT, fields(TRANSACTION, step).with(COUNT, 1));
            }
        }

        private void injectFaults() {
            if (!node.faultRates.losesMastership()) {
                return;
            }
            if (node.random.nextInt(3) == 0) {
                node.crash();
                crashes++;
            } else {
                client.dropSocket();
            }
            node.loop.after(node.random.nextInt(150_000_000), this::injectFaults);
        }
    }
}
