package io.waystation.broker.audit;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JMS management request that changes something, as the audit log describes it. Message contents
 * are never part of the description.
 *
 * @param operation the id that the steps of a purge, move, retry or republishing share; null in a
 *     first step, whose response supplies it, and in all other commands
 */
record JmsChange(String action, String target, String arguments, @Nullable Long operation) {

    /** Returns the change that a request asks for, or null if it is a query or is malformed. */
    static @Nullable JmsChange of(RemotingCommand request) {
        if (request.bodyLength() > JmsProtocol.REQUEST_BYTES_MAX) {
            return null;
        }
        try {
            JmsFields fields = JmsFields.decode(request.bodyBytes());
            JmsCommand command = JmsCommand.valueOf(fields.get(JmsField.NAME));
            return isQuery(command, fields)
                    ? null
                    : new JmsChange(
                            "JMS_" + command,
                            target(fields),
                            arguments(fields),
                            operation(command, fields));
        } catch (WireException | IllegalArgumentException malformed) {
            // The JMS service rejects such a request.
            return null;
        }
    }

    /** Returns this change with the id under which a successful response lets it continue. */
    JmsChange continuedBy(RemotingCommand response) {
        return operation != null
                ? this
                : new JmsChange(
                        action,
                        target,
                        arguments,
                        continuation(JmsFields.decode(response.bodyBytes())));
    }

    /** Every command that is not named here is audited, so that a new one cannot be forgotten. */
    private static boolean isQuery(JmsCommand command, JmsFields fields) {
        return switch (command) {
            case BROWSE,
                    PREVIEW_PURGE,
                    READ_SCHEDULED,
                    PREVIEW_CANCEL,
                    MEASURE_DESTINATIONS,
                    EFFECTIVE_SETTINGS,
                    CHECK_ROUTE ->
                    true;
            // For an application, cancelling one message is as routine as receiving it.
            case CANCEL_SCHEDULED ->
                    fields.get(JmsField.PROPERTIES, Map.of()).get(JmsCommand.JOB_ID) != null;
            case REPUBLISH -> !fields.has(JmsField.MESSAGES) && !fields.has(JmsField.BODY);
            default -> command.name().startsWith("LIST_");
        };
    }

    private static @Nullable Long operation(JmsCommand command, JmsFields fields) {
        return switch (command) {
            case PURGE, MOVE, RETRY, CANCEL_SCHEDULED -> continuation(fields);
            // The argument "tail" tells one republishing from another.
            case REPUBLISH -> Long.valueOf(0);
            default -> null;
        };
    }

    private static @Nullable Long continuation(JmsFields fields) {
        long[] progress = fields.get(JmsField.CONTINUATION, new long[0]);
        return progress.length == 0 ? null : progress[0];
    }

    private static String target(JmsFields fields) {
        if (fields.has(JmsField.DESTINATION)) {
            return fields.get(JmsField.DESTINATION).toString();
        }
        if (fields.has(JmsField.XID)) {
            return HexFormat.of().formatHex(fields.get(JmsField.XID));
        }
        Map<String, @Nullable Object> arguments = fields.get(JmsField.PROPERTIES, Map.of());
        return Stream.of("pattern", "name", "id", "tail")
                .map(arguments::get)
                .filter(Objects::nonNull)
                .map(String::valueOf)
                .collect(Collectors.joining(" "));
    }

    private static String arguments(JmsFields fields) {
        StringJoiner arguments = new StringJoiner(" ");
        new TreeMap<>(fields.get(JmsField.PROPERTIES, Map.of()))
                .forEach((name, value) -> arguments.add(name + "=" + value));
        String selector = fields.get(JmsField.SELECTOR, "");
        if (!selector.isEmpty()) {
            arguments.add("selector=" + selector);
        }
        return arguments.toString();
    }
}
