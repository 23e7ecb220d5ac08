package io.waystation.simulation.jms;

import static io.waystation.simulation.jms.Requests.assertFails;
import static io.waystation.simulation.jms.Requests.fields;
import static io.waystation.simulation.jms.Requests.message;
import static io.waystation.simulation.jms.Requests.vendor;
import static io.waystation.wire.jms.JmsAddress.queue;
import static io.waystation.wire.jms.JmsAddress.topic;
import static io.waystation.wire.jms.JmsField.CONSUMER;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.DURABLE;
import static io.waystation.wire.jms.JmsField.EXCLUSIVE;
import static io.waystation.wire.jms.JmsField.NAME;
import static io.waystation.wire.jms.JmsField.SHARED;
import static io.waystation.wire.jms.JmsOperation.BROWSE;
import static io.waystation.wire.jms.JmsOperation.CLOSE_CONSUMER;
import static io.waystation.wire.jms.JmsOperation.UNSUBSCRIBE;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.broker.jms.request.Caller;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.Permission;
import io.waystation.internal.access.Permissions;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Neither a pattern nor the queue of a virtual topic gives access to a forbidden destination. */
final class JmsWildcardAccessTest {
    private static final JmsAddress SUBSCRIBER = queue("Consumer.A.VirtualTopic.X");

    private final JmsNode node = new JmsNode(1);
    private final ModelClient admin = node.connect(caller("admin", true, ""));
    private final ModelClient user = node.connect(caller("user", false, ""));

    private static Caller caller(String name, boolean isAdministrator, String rules) {
        Map<String, Permission> byName = new HashMap<>();
        for (String rule : rules.split(" ", -1)) {
            byName.put(
                    rule.replace("!", ""), rule.startsWith("!") ? Permission.PUB : Permission.SUB);
        }
        Permissions permissions = new Permissions(byName);
        return new Caller(
                new ClientRights(name, "secret", isAdministrator, permissions, permissions));
    }

    /** Gives the user {@code SUB} on each name or prefix, except on those that start with "!". */
    private void permit(String rules) {
        user.caller = caller("user", false, rules);
        node.accessRules =
                new AccessRules(
                        true, Map.of("user", user.caller.rights(), "admin", admin.caller.rights()));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "T.*; T.*; true",
                "T.*; T.>; true",
                "*; >; true",
                "A B; A,B; true",
                "* !T.A.B; T.*; true",
                "* !T.A.*; T.*; true",
                "* !U*; T.>; true",
                "* !T.A.C*; T.*.B; true",
                "T.*; >; false",
                "T.*; *.A; false",
                "T.A T.B; T.*; false",
                "A; A,B; false",
                "T.A*; T.*; false",
                "T.* !T.S; T.*; false",
                "T.* !T.S*; T.*; false",
                "* !T.A.B*; T.*.BC; false",
                "T.* !T.A.B.*; T.>; false",
                "* !T.A.*; *.*.C; false",
                "T; T.>; false"
            })
    void aPatternNeedsTheRightToEveryNameThatItCanMatch(
            String rules, String name, boolean isAllowed) {
        permit(rules);
        for (JmsAddress address : List.of(topic(name), queue(name))) {
            if (isAllowed) {
                assertEquals(List.of(), user.consume(user.open(vendor(address))));
            } else {
                assertFails(JmsError.SECURITY, () -> user.open(vendor(address)));
            }
        }
    }

    /** Compares the broker's verdict on a pattern with the rights on all names up to a length. */
    @Test
    void aPatternIsAllowedExactlyIfJmsRulesAndTopicRulesAllowAllItsNames() {
        Random random = new Random(1);
        List<String> names = new ArrayList<>(List.of("A", "B", "Ax", "x"));
        for (int i = 0; segments(names.get(i)) < 5; i++) {
            for (String segment : List.of(".A", ".B", ".Ax", ".x")) {
                names.add(names.get(i) + segment);
            }
        }
        for (int round = 0; round < 3_000; round++) {
            Permissions rules = randomRules(random);
            user.caller = new Caller(new ClientRights("user", "secret", false, rules, rules));
            DestinationPattern pattern = randomPattern(random);
            if (!DestinationPattern.hasWildcard(pattern.text())) {
                continue;
            }
            boolean isQueue = random.nextBoolean();
            Predicate<String> isDenied = name -> rules.ofJms(isQueue, name) != Permission.SUB;
            // The broker leaves out a parent that is forbidden.
            int parent = pattern.text().endsWith(".>") ? pattern.segments().size() - 1 : 0;
            boolean isAllowed =
                    names.stream()
                            .filter(name -> segments(name) > parent && pattern.matches(name))
                            .noneMatch(isDenied);
            JmsFields request = vendor(isQueue ? queue(pattern.text()) : topic(pattern.text()));
            if (isAllowed) {
                user.call(CLOSE_CONSUMER, fields(CONSUMER, user.open(request)));
            } else {
                assertFails(JmsError.SECURITY, () -> user.open(request));
            }
        }
    }

    private static int segments(String name) {
        return DestinationPattern.segmentsOf(name).size();
    }

    private static Permissions randomRules(Random random) {
        Supplier<Permission> permission =
                () -> random.nextInt(4) > 0 ? Permission.SUB : Permission.DENY;
        Map<String, Permission> topics = new HashMap<>();
        for (String rule : List.of("*", "A*", "A.*", "A.B", "B.A.*")) {
            if (random.nextBoolean()) {
                topics.put(rule, permission.get());
            }
        }
        return new Permissions(
                topics,
                Stream.generate(() -> randomPattern(random))
                        .limit(random.nextInt(10))
                        .sorted()
                        .map(each ->
                                new Permissions.JmsRule(
                                        random.nextBoolean(),
                                        each.text(),
                                        each::matches,
                                        permission.get()))
                        .toList());
    }

    private static DestinationPattern randomPattern(Random random) {
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            text.append("AB*".charAt(random.nextInt(3))).append('.');
        }
        return DestinationPattern.parse(text.append("AB*>>".charAt(random.nextInt(5))).toString());
    }

    @Test
    void theSuffixWildcardLeavesOutAForbiddenParent() {
        permit("T.*");
        long consumer = user.open(vendor(topic("T.>")));
        admin.send(message(topic("T"), "forbidden"), message(topic("T.A.B"), "allowed"));
        assertEquals(List.of("allowed"), user.consume(consumer));
    }

    @Test
    void aSharedSubscriptionCannotBeJoinedWithFewerRights() {
        permit("T.*");
        JmsFields shared =
                vendor(topic("T.>")).with(NAME, "s").with(SHARED, true).with(DURABLE, true);
        admin.call(CLOSE_CONSUMER, fields(CONSUMER, admin.open(shared)));
        assertFails(JmsError.SECURITY, () -> user.open(shared));
        assertFails(JmsError.SECURITY, () -> user.call(UNSUBSCRIBE, fields(NAME, "s")));
    }

    @Test
    void aRevokedRightEndsCreditThatWasAlreadyGranted() {
        permit("T.*");
        long subscriber = user.open(vendor(topic("T.*")));
        long set = user.open(vendor(queue("T.*")));
        user.listen(subscriber);
        permit("T.* !T.S");
        admin.send(message(topic("T.S"), "secret"));
        assertRefused(subscriber);

        permit("T.*");
        user.listen(set);
        permit("T.* !T.S");
        node.advanceTime(200);
        admin.send(message(queue("T.S"), "secret"));
        assertRefused(set);
    }

    private void assertRefused(long consumer) {
        node.advanceTime(500);
        assertEquals(List.of(), user.received);
        assertFails(JmsError.SECURITY, () -> user.listen(consumer));
    }

    @Test
    void aVirtualTopicsQueueNeedsTheRightToTheTopic() {
        permit("Consumer.*");
        assertFails(JmsError.SECURITY, () -> user.open(vendor(SUBSCRIBER)));
        long early = user.open(SUBSCRIBER);
        user.listen(early);
        admin.call(CLOSE_CONSUMER, fields(CONSUMER, admin.open(vendor(SUBSCRIBER))));
        admin.send(message(topic("VirtualTopic.X"), "secret"));
        assertRefused(early);
        node.crash();
        assertFails(JmsError.SECURITY, () -> user.open(SUBSCRIBER));
        assertFails(JmsError.SECURITY, () -> user.open(vendor(queue("Consumer.>"))));
        assertFails(JmsError.SECURITY, () -> user.call(BROWSE, fields(DESTINATION, SUBSCRIBER)));
        permit("Consumer.* VirtualTopic.X");
        assertEquals(List.of("secret"), user.consume(early));
    }

    @Test
    void aSavedRouteGrantsItsQueuesTheTopicUntilItIsDeleted() {
        permit("Consumer.*");
        admin.configure(SUBSCRIBER, "messagesMax", 0L);
        admin.putRoute("granted copy topic://VirtualTopic.> queue://Consumer.*.{name}");
        long subscribed = user.open(vendor(SUBSCRIBER));
        long later = user.open(vendor(queue("Consumer.B.VirtualTopic.X")));
        admin.send(message(topic("VirtualTopic.X"), "granted"));
        assertEquals(List.of("granted"), user.consume(subscribed));
        assertEquals(List.of("granted"), user.consume(later));

        user.received.clear();
        user.listen(subscribed);
        admin.deleteRoute("granted");
        admin.send(message(topic("VirtualTopic.X"), "secret"));
        assertRefused(subscribed);
        assertRefused(later);
    }

    @Test
    void aSenderNeedsOnlyTheRightToTheSourceOfARoute() {
        permit("!ALIAS");
        admin.putRoute("alias forward queue://ALIAS queue://REAL");
        user.send(message(queue("ALIAS"), "routed"));
        assertFails(JmsError.SECURITY, () -> user.send(message(queue("REAL"), "direct")));
        assertFails(JmsError.SECURITY, () -> user.putRoute("own copy queue://REAL queue://MINE"));
        assertEquals(List.of("routed"), admin.consume(admin.open(queue("REAL"))));
    }

    @Test
    void anExclusiveConsumerWithoutTheRightDoesNotBlockTheQueue() {
        permit("Q");
        user.open(vendor(queue("Q")).with(EXCLUSIVE, true));
        long standby = admin.open(queue("Q"));
        admin.send(message(queue("Q"), "a"));
        assertEquals(List.of(), admin.consume(standby));
        permit("");
        assertEquals(List.of("a"), admin.consume(standby));
    }
}
