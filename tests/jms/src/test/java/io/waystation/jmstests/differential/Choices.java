package io.waystation.jmstests.differential;

import io.waystation.jmstests.differential.Step.Body;
import io.waystation.jmstests.differential.Step.Mode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** Draws the parts of a program from a seed. */
final class Choices {
    /** With these options, ActiveMQ's client acknowledges each message before the commit. */
    static final List<String> EARLY_ACKNOWLEDGEMENTS =
            List.of("jms.transactedIndividualAck=true", "jms.messagePrioritySupported=true");

    private final Protocol protocol;
    private final Random random;

    Choices(Protocol protocol, Random random) {
        this.protocol = protocol;
        this.random = random;
    }

    int below(int limit) {
        return random.nextInt(limit);
    }

    boolean oneIn(int cases) {
        return below(cases) == 0;
    }

    <T> T of(List<T> values) {
        return values.get(below(values.size()));
    }

    @SafeVarargs
    final <T> T of(T... values) {
        return values[below(values.length)];
    }

    String user() {
        return of(Brokers.ALICE, Brokers.BOB);
    }

    Mode mode() {
        Mode mode = of(Mode.values());
        return mode == Mode.DUPS_OK && protocol == Protocol.STOMP ? Mode.CLIENT : mode;
    }

    /** Returns options of a client that must not change what its application receives. */
    List<String> tuning() {
        List<String> options = new ArrayList<>();
        switch (protocol) {
            case OPENWIRE -> {
                options.add("jms.redeliveryPolicy.maximumRedeliveries=-1");
                for (String option :
                        List.of(
                                "jms.useCompression=true",
                                "jms.dispatchAsync=false",
                                "jms.sendAcksAsync=false",
                                "jms.alwaysSessionAsync=false",
                                EARLY_ACKNOWLEDGEMENTS.getFirst(),
                                EARLY_ACKNOWLEDGEMENTS.getLast(),
                                "wireFormat.tightEncodingEnabled=false")) {
                    if (oneIn(6)) {
                        options.add(option);
                    }
                }
            }
            case AMQP -> {
                options.add("jms.localMessagePriority=" + oneIn(4));
                options.add("amqp.maxFrameSize=" + of(4_096, 1_048_576));
            }
            case STOMP -> options.add("accept-version=" + of("1.0", "1.1", "1.2", "1.2"));
        }
        return options;
    }

    Body body() {
        if (oneIn(40)) {
            return Body.LARGE;
        }
        return protocol == Protocol.STOMP
                ? of(Body.TEXT, Body.TEXT, Body.BYTES, Body.EMPTY)
                : of(
                        Body.TEXT,
                        Body.EMPTY,
                        Body.BYTES,
                        Body.MAP,
                        Body.STREAM,
                        Body.OBJECT,
                        Body.NONE);
    }

    /** Returns headers and properties, on which selectors can decide. */
    Map<String, Object> fields() {
        Map<String, Object> fields = new TreeMap<>();
        if (!oneIn(4)) {
            fields.put("color", of("red", "green", "rose"));
        }
        if (!oneIn(4)) {
            fields.put("amount", of(50, 100, 250));
        }
        if (oneIn(3)) {
            fields.put("type", of("order", "invoice"));
        }
        if (oneIn(4)) {
            fields.put("correlation-id", of("request-7", "ID:other-1:1:1:1:1", "42"));
        }
        if (oneIn(6)) {
            fields.put("reply-to", of("/queue/OPEN.REPLIES", "/topic/OPEN.REPLIES"));
        }
        if (oneIn(6)) {
            fields.put("ttl", 3_600_000);
        }
        if (oneIn(2)) {
            fields.put(
                    "extra",
                    this.<Object>of(
                            true,
                            (byte) 7,
                            (short) -7,
                            1L << 40,
                            2.5f,
                            2.5,
                            "",
                            "7",
                            "grün 订单",
                            "a b"));
        }
        return fields;
    }

    /** Returns a selector, whose result only the brokers know. */
    String selector(int depth) {
        if (depth > 0 && !oneIn(3)) {
            return oneIn(4)
                    ? "NOT (" + selector(depth - 1) + ")"
                    : "("
                            + selector(depth - 1)
                            + of(") AND (", ") OR (")
                            + selector(depth - 1)
                            + ")";
        }
        String not = of("", "NOT ");
        String comparison = of(" = ", " <> ", " < ", " <= ", " > ", " >= ");
        return switch (below(12)) {
            case 0 -> "color" + of(" = ", " <> ") + of("'red'", "'RED'", "''");
            case 1 -> "color " + not + "IN ('red', 'green')";
            case 2 -> "color " + not + "LIKE " + of("'r%'", "'r_d'", "'%e%'", "'r!%' ESCAPE '!'");
            case 3 -> of("color", "amount", "extra", "JMSType") + " IS " + not + "NULL";
            case 4 -> "amount" + comparison + of("100", "99.5", "1E2", "-1");
            case 5 -> "amount " + not + "BETWEEN 50 AND 100";
            // Classic cannot calculate with a STOMP header.
            case 6 ->
                    "amount"
                            + (protocol == Protocol.STOMP ? "" : of(" * 2", " - 50", " / 2"))
                            + comparison
                            + "100";
            case 7 -> "JMSType" + of(" = ", " <> ") + "'order'";
            case 8 -> "JMSCorrelationID = " + of("'request-7'", "'42'");
            case 9 -> "JMSPriority" + comparison + "4";
            case 10 -> "JMSDeliveryMode = " + of("'PERSISTENT'", "'NON_PERSISTENT'");
            default -> "extra = " + of("TRUE", "7", "'7'", "2.5", "'a b'");
        };
    }
}
