package io.waystation.jmstests.differential;

import static io.waystation.jmstests.differential.Application.COUNT;
import static io.waystation.jmstests.differential.Application.DELAY;
import static io.waystation.jmstests.differential.Application.REDELIVERED;
import static io.waystation.jmstests.differential.Comparison.ABSENT;
import static io.waystation.jmstests.differential.Difference.row;
import static io.waystation.jmstests.differential.Protocol.AMQP;
import static io.waystation.jmstests.differential.Protocol.OPENWIRE;
import static io.waystation.jmstests.differential.Protocol.STOMP;

import io.waystation.jmstests.differential.Comparison.Mismatch;
import io.waystation.jmstests.differential.Step.Event;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one list of what a program may see differently here than on ActiveMQ Classic. The manual's
 * table is generated from it. A rule that applies to all programs must also check our value, so
 * that it hides no fault.
 */
final class KnownDifferences {
    private static final Set<Protocol> ANY = Set.of(Protocol.values());
    private static final Set<Protocol> JMS = Set.of(OPENWIRE, AMQP);

    private static final List<Difference> HEADERS =
            List.of(
                    row(
                                    ANY,
                                    "Access control is on",
                                    "It sets `JMSXUserID` only with `populateJMSXUserID`.",
                                    "It always sets the sender's name, so that no client can forge"
                                            + " it.")
                            .anywhere(
                                    each ->
                                            isAdded(
                                                    each,
                                                    "JMSXUserID",
                                                    each.get(Application.SENDER)),
                                    Examples.roundTrip(Map.of())),
                    row(
                                    Set.of(STOMP),
                                    "A subscriber gets a message",
                                    "It omits `JMSXDeliveryCount`, `JMSXGroupID` and"
                                            + " `JMSXGroupSeq`.",
                                    "It sends these headers, as it does in the other protocols.")
                            .anywhere(
                                    KnownDifferences::isAddedStompHeader,
                                    Examples.roundTrip(Map.of("JMSXGroupID", "a"))),
                    row(
                                    Set.of(OPENWIRE, STOMP),
                                    "A message is sent to a composite destination",
                                    "Each copy has the whole list as its original destination.",
                                    "A copy has no original destination, because it is stored as a"
                                            + " send to its own part.")
                            .anywhere(
                                    each ->
                                            each.field().equals("original-destination")
                                                    && each.ours().equals(ABSENT)
                                                    && each.send().address().contains(","),
                                    Examples::compositeSend),
                    row(
                                    ANY,
                                    "A message has `AMQ_SCHEDULED_DELAY`",
                                    "It adds `scheduledJobId`, and renews the timestamp if there is"
                                        + " a time to live. AMQP consumers see the property, and"
                                        + " the original expiration.",
                                    "It keeps the timestamp, removes the property, and starts the"
                                            + " time to live after the delay. Only a"
                                            + " [listed](#scheduled-messages) copy has a job id.")
                            .anywhere(
                                    KnownDifferences::isSchedulersTrace,
                                    Examples.roundTrip(Map.of(DELAY, 200L, "ttl", 3_600_000))));

    private static final List<Difference> DELIVERY =
            List.of(
                    row(
                                    ANY,
                                    "A received message returns from a consumer that has ended",
                                    "It often forgets earlier deliveries, and may not mark the"
                                            + " message as redelivered at all.",
                                    "It marks the message, and `JMSXDeliveryCount` includes"
                                        + " rollbacks and recoveries, so that an application can"
                                        + " detect a repeat.")
                            .anywhere(
                                    KnownDifferences::isForgottenDelivery,
                                    Examples::returnedMessage),
                    row(
                                    Set.of(AMQP),
                                    "Several connections in turn close without settling their"
                                            + " messages",
                                    "Each close raises the `JMSXDeliveryCount` of all of them.",
                                    "After the first close, at most the oldest message is counted."
                                        + " The others may just have been prefetched, which must"
                                        + " not use up their deliveries.")
                            .anywhere(
                                    each -> isUncounted(each, Event.HELD_AT_DISCONNECT),
                                    program ->
                                            Examples.repeatedEnd(
                                                    program,
                                                    Event.HELD_AT_DISCONNECT,
                                                    Step.Disconnect::new)),
                    row(
                                    Set.of(OPENWIRE),
                                    "A connection is lost while it holds redelivered messages",
                                    "It raises the `JMSXDeliveryCount` of all of them.",
                                    "It counts only the oldest. The others may just have been"
                                        + " prefetched, which must not use up their deliveries.")
                            .anywhere(
                                    each -> isUncounted(each, Event.HELD_AT_DROP),
                                    program ->
                                            Examples.repeatedEnd(
                                                    program, Event.HELD_AT_DROP, Step.Drop::new)),
                    row(
                                    ANY,
                                    "A subscription begins before the commit of a transaction that"
                                            + " has sent more than 128 KiB",
                                    "It gets all messages of the transaction.",
                                    "It misses those that the node has already stored. A large"
                                        + " transaction is stored in parts, so that it need not fit"
                                        + " into memory.")
                            .onlyIn(Examples::largeTransaction, "result: [m3, m5] / [m5]"),
                    row(
                                    ANY,
                                    "Waiting messages have different priorities",
                                    "It ignores priorities, unless the queue has"
                                            + " `prioritizedMessages`.",
                                    "It delivers the higher priority first, as JMS recommends.")
                            .onlyIn(Examples::priorities, "result: [m2, m3, m5] / [m3, m2, m5]"),
                    row(
                                    ANY,
                                    "A consumer ends with messages that are not acknowledged",
                                    "They overtake older messages that its selector has passed."
                                            + " Without `strictOrderDispatch`, they also follow"
                                            + " messages that have returned earlier.",
                                    "They return to their places, so that the queue keeps its"
                                            + " order.")
                            .onlyIn(Examples::passedMessage, "result: [m3, m2, m7] / [m2, m3, m7]"),
                    row(
                                    Set.of(OPENWIRE),
                                    "A queue is browsed during a transaction with"
                                            + " `transactedIndividualAck` or"
                                            + " `messagePrioritySupported`",
                                    "It hides the messages that the transaction has received.",
                                    "It shows them until the commit, as both brokers do in other"
                                            + " transactions.")
                            .onlyIn(Examples::browsedTransaction, "result: [] / [m2]"),
                    row(
                                    Set.of(STOMP),
                                    "A subscriber sends `NACK`",
                                    "The message becomes a dead letter at once, or is discarded if"
                                            + " it lacks `persistent:true`.",
                                    "The message is [redelivered](jms-broker.md#redelivery) until"
                                            + " the destination's limit. With `deliveriesMax=1`, it"
                                            + " becomes a dead letter at once.")
                            .onlyIn(Examples::nack, "result: [m6] / [m2, m6]"),
                    row(
                                    Set.of(STOMP),
                                    "A topic's selector calculates with a header, as in `amount / 2"
                                            + " = 50`",
                                    "The sender gets an `ERROR`.",
                                    "The send succeeds, because one subscriber must not stop a"
                                            + " topic.")
                            .onlyIn(Examples::arithmetic, "result: ERROR / ok"),
                    row(
                                    Set.of(STOMP),
                                    "The broker has sent an `ERROR`",
                                    "The connection usually stays open.",
                                    "It closes the connection, as STOMP 1.2 requires.")
                            .onlyIn(Examples::frameAfterError, "result: ok / closed"));

    private static final List<Difference> DEAD_LETTERS =
            List.of(
                    row(
                                    JMS,
                                    "A client gives up on a message",
                                    "The message goes to `ActiveMQ.DLQ`.",
                                    "It goes to `DLQ`, like those of all other clients. A"
                                        + " [policy](jms-broker.md#dead-letters-and-expired-messages)"
                                        + " with `deadLetterQueue=ActiveMQ.DLQ` keeps the name.")
                            .onlyIn(
                                    Examples.deadLetterIn("/queue/ActiveMQ.DLQ", true),
                                    "result: [m1, m5] / [m5]"),
                    row(
                                    JMS,
                                    "A client gives up on a message that is not persistent",
                                    "It is discarded.",
                                    "It becomes a dead letter too, so that it is not lost.")
                            .onlyIn(
                                    Examples.deadLetterIn("/queue/DLQ", false),
                                    "result: [m5] / [m1, m5]"),
                    row(
                                    JMS,
                                    "A consumer reads a dead letter",
                                    "The message has `dlqDeliveryFailureCause` and"
                                            + " `originalExpiration`.",
                                    "It also has the"
                                        + " [properties](jms-broker.md#dead-letters-and-expired-messages)"
                                        + " by which an operator selects and retries it.")
                            .anywhere(
                                    KnownDifferences::isDeadLettersProperty, Examples::deadLetter),
                    row(
                                    Set.of(AMQP),
                                    "A dead letter had a time to live",
                                    "Its consumer sees the former expiration.",
                                    "It has none, so that the consumer's client does not discard"
                                            + " it.")
                            .anywhere(
                                    each ->
                                            each.toString().equals("expires: as sent / 0")
                                                    && each.source().startsWith("/queue/DLQ."),
                                    Examples::deadLetter),
                    row(
                                    Set.of(OPENWIRE, STOMP),
                                    "A persistent message expires",
                                    "It goes to `ActiveMQ.DLQ`.",
                                    "It goes to"
                                        + " [`WAYSTATION.EXPIRED`](jms-broker.md#the-default-expiry-queue),"
                                        + " which needs no consumer and cannot fill the disk.")
                            .onlyIn(
                                    Examples::expiredMessage,
                                    each ->
                                            each.field()
                                                    .matches(
                                                            "destination|dlqDeliveryFailureCause|originalExpiration|JMS_Waystation.*")));

    private static final List<Difference> REFUSALS =
            List.of(
                    refusal(
                                    ANY,
                                    "A consumer of an advisory topic, except OpenWire's for"
                                        + " [destinations](monitor-activemq.md#list-the-destinations)",
                                    "Use the [metrics and alarms](monitoring.md).")
                            .refusedAs(
                                    "advisory",
                                    Examples.subscribeTo(
                                            "/topic/ActiveMQ.Advisory.Expired.Queue.%s", Map.of())),
                    refusal(
                                    ANY,
                                    "A send to a management destination, except OpenWire's"
                                        + " [scheduler](#scheduled-messages) and"
                                        + " [statistics](monitor-activemq.md#statistics-destinations)"
                                        + " of destinations and the broker",
                                    "Use the [console](jms-broker.md).")
                            .refusedAs(
                                    "Statistics.Subscription",
                                    Examples.sendTo(
                                            "/queue/ActiveMQ.Statistics.Subscription.%s",
                                            Map.of())),
                    refusal(
                                    ANY,
                                    "A message with `AMQ_SCHEDULED_PERIOD`, `AMQ_SCHEDULED_REPEAT`"
                                            + " or `AMQ_SCHEDULED_CRON`",
                                    "Send each message with its own delay.")
                            .refusedAs(
                                    "AMQ_SCHEDULED_PERIOD",
                                    Examples.sendTo(
                                            "/queue/OPEN.%s",
                                            Map.of("AMQ_SCHEDULED_PERIOD", 3_600_000L))),
                    refusal(
                                    ANY,
                                    "A send to a wildcard",
                                    "List the destinations in a composite name.")
                            .refusedAs("wildcard", Examples.sendTo("/topic/OPEN.%s.*", Map.of())),
                    refusal(ANY, "A retroactive consumer of a topic", "Use a durable subscription.")
                            .refusedAs(
                                    "retroactive",
                                    Examples.subscribeTo(
                                            "/topic/OPEN.%s", Map.of("retroactive", "true"))),
                    refusal(
                                    Set.of(OPENWIRE),
                                    "A map or a list as a property",
                                    "Put it into the body.")
                            .refusedAs(
                                    "lists",
                                    Examples.sendTo(
                                            "/queue/OPEN.%s", Map.of("items", List.of("a")))),
                    refusal(
                                    Set.of(STOMP),
                                    "A subscription with the header `browser`",
                                    "Browse with another protocol, or in the console.")
                            .refusedAs(
                                    "browser",
                                    Examples.subscribeTo(
                                            "/queue/OPEN.%s", Map.of("browser", "true"))),
                    row(
                                    Set.of(STOMP),
                                    "A destination has an unknown option",
                                    "It ignores the option.",
                                    "It refuses the name, so that a mistake is noticed.")
                            .refusedAs(
                                    "consumer.exklusive",
                                    Examples.subscribeTo(
                                            "/queue/OPEN.%s?consumer.exklusive=true", Map.of())));

    static final List<Difference> ALL =
            Stream.of(DELIVERY, DEAD_LETTERS, HEADERS, REFUSALS).flatMap(List::stream).toList();

    private KnownDifferences() {}

    /** Returns whether any program may have this mismatch. */
    static boolean allow(Mismatch mismatch) {
        return ALL.stream().anyMatch(each -> each.isGeneral() && each.explains(mismatch));
    }

    static String table() {
        return "| situation | protocols | ActiveMQ Classic | Waystation |\n|---|---|---|---|\n"
                + ALL.stream().map(Difference::toTableRow).collect(Collectors.joining());
    }

    private static Difference.Row refusal(Set<Protocol> protocols, String input, String remedy) {
        return row(
                protocols,
                input,
                "It is accepted.",
                "It is refused, because it is not implemented. " + remedy);
    }

    private static boolean isAdded(Mismatch mismatch, String field, Object value) {
        return mismatch.toString().equals(field + ": " + ABSENT + " / " + value);
    }

    private static boolean isAddedStompHeader(Mismatch mismatch) {
        String field = mismatch.field();
        if (field.equals(COUNT)) {
            return mismatch.classic().equals(ABSENT) && isRightCount(mismatch);
        }
        return field.startsWith("JMSXGroup")
                && isAdded(mismatch, field, mismatch.send().fields().getOrDefault(field, ABSENT));
    }

    private static boolean isSchedulersTrace(Mismatch mismatch) {
        return switch (mismatch.field()) {
            case "scheduledJobId", DELAY -> isDelayed(mismatch) && mismatch.ours().equals(ABSENT);
            case "timestamp" -> isDelayed(mismatch) && mismatch.ours().equals("as sent");
            case "expires" ->
                    isDelayed(mismatch)
                            && mismatch.program().protocol == AMQP
                            && mismatch.ours().equals("changed")
                            && mismatch.send().fields().containsKey("ttl");
            default -> false;
        };
    }

    private static boolean isDelayed(Mismatch mismatch) {
        return mismatch.send().fields().containsKey(DELAY);
    }

    private static boolean isDeadLettersProperty(Mismatch mismatch) {
        return mismatch.field().startsWith("JMS_Waystation")
                && mismatch.classic().equals(ABSENT)
                && mismatch.source().startsWith("/queue/DLQ.");
    }

    private static boolean isUncounted(Mismatch mismatch, Event end) {
        return mismatch.field().equals(COUNT)
                && mismatch.history().contains(end)
                && isRightCount(mismatch)
                && mismatch.history().stream().filter(event -> !event.isRetry()).count() > 1
                && Integer.parseInt(mismatch.classic()) > Integer.parseInt(mismatch.ours());
    }

    private static boolean isForgottenDelivery(Mismatch mismatch) {
        if (!mismatch.hasReturned()) {
            return false;
        }
        return switch (mismatch.field()) {
            case REDELIVERED -> mismatch.ours().equals("true");
            case COUNT ->
                    !mismatch.classic().equals(ABSENT)
                            && isRightCount(mismatch)
                            && Integer.parseInt(mismatch.classic())
                                    < Integer.parseInt(mismatch.ours());
            default -> false;
        };
    }

    /**
     * Each rollback and recovery counts. The end of a consumer counts only if the protocol shows
     * that the application has seen the message, but the first one always does.
     */
    private static boolean isRightCount(Mismatch mismatch) {
        List<Event> history = mismatch.history();
        // Qpid JMS recovers a session without telling the broker.
        boolean isAmqp = mismatch.program().protocol == AMQP;
        long retries =
                history.stream()
                        .filter(event -> event.isRetry() && !(isAmqp && event == Event.RECOVERED))
                        .count();
        long least = 1 + Math.max(retries, Math.min(1, history.size()));
        return mismatch.ours().matches("[0-9]+")
                && Long.parseLong(mismatch.ours()) >= least
                && Long.parseLong(mismatch.ours()) <= 1 + history.size();
    }
}
