package io.waystation.simulation.jms;

import static io.waystation.wire.jms.JmsField.BODY;
import static io.waystation.wire.jms.JmsField.DELIVERY_ID;
import static io.waystation.wire.jms.JmsField.DESTINATION;
import static io.waystation.wire.jms.JmsField.MESSAGE;
import static io.waystation.wire.jms.JmsField.MESSAGES;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.function.Executable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Test helpers that build JMS protocol requests and parse their responses. */
final class Requests {
    private Requests() {}

    static <T> JmsFields fields(JmsField<T> field, T value) {
        return new JmsFields().with(field, value);
    }

    /** Returns the fields that open a consumer of a destination in the vendor syntax. */
    static JmsFields vendor(JmsAddress destination) {
        return fields(DESTINATION, destination).with(JmsField.VENDOR_SYNTAX, true);
    }

    static JmsFields message(JmsAddress destination, String body) {
        return fields(DESTINATION, destination).with(BODY, body.getBytes(StandardCharsets.UTF_8));
    }

    static JmsFields messages(JmsFields... envelopes) {
        return fields(MESSAGES, Stream.of(envelopes).map(JmsFields::encode).toList());
    }

    /** Returns the numbers of a range as text, without its end. */
    static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }

    /** Returns a request with messages whose bodies are {@link #numbers}. */
    static JmsFields numbered(JmsAddress destination, int from, int to) {
        return fields(
                MESSAGES,
                numbers(from, to).stream()
                        .map(body -> message(destination, body).encode())
                        .toList());
    }

    static long[] ids(List<JmsFields> deliveries) {
        return deliveries.stream().mapToLong(delivery -> delivery.get(DELIVERY_ID)).toArray();
    }

    static List<String> bodies(List<JmsFields> items) {
        return items.stream()
                .map(item ->
                        new String(
                                JmsFields.decode(item.get(MESSAGE)).get(BODY),
                                StandardCharsets.UTF_8))
                .toList();
    }

    static void assertFails(JmsError expected, Executable request) {
        WireException error = assertThrows(WireException.class, request);
        assertEquals(expected, JmsError.of(error.responseCode()), error.getMessage());
    }
}
