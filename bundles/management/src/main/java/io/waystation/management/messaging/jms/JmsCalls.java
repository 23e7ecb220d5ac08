package io.waystation.management.messaging.jms;

import io.waystation.client.WaystationException;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.cluster.Polling;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.text.Text;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Sends management commands to the JMS home group, and translates its errors. Thread-safe. */
public record JmsCalls(Cluster cluster) {
    /** A cluster publishes the route of the home group shortly after that group's master. */
    public static final long ROUTE_WAIT_NS = TimeUnit.SECONDS.toNanos(5);

    /** Returns the items of all pages of a list. */
    public List<JmsFields> list(JmsCommand command, JmsFields request) {
        List<JmsFields> all = new ArrayList<>();
        do {
            JmsFields page = call(command, request);
            all.addAll(page.get(JmsField.ITEMS));
            request.with(JmsField.CURSOR, page.find(JmsField.CURSOR));
        } while (request.has(JmsField.CURSOR));
        return all;
    }

    /** Returns the figures of one destination or of all. */
    Map<JmsAddress, JmsFigures> measure(@Nullable JmsAddress only) {
        Map<JmsAddress, JmsFigures> figures = new HashMap<>();
        JmsFields request = new JmsFields().with(JmsField.DESTINATION, only);
        List<JmsFields> items = list(JmsCommand.MEASURE_DESTINATIONS, request);
        items.forEach(item -> figures.put(item.get(JmsField.DESTINATION), JmsFigures.of(item)));
        return figures;
    }

    public JmsFields call(JmsCommand command, JmsFields request) {
        try {
            return callOnceRouted(command, request);
        } catch (WaystationException e) {
            if (e.responseCode() == ResponseCode.TOPIC_NOT_EXIST) {
                throw Reason.FAILED
                        .because(
                                "JMS_HOME_UNAVAILABLE",
                                "No broker group serves JMS at present. 'waystation cluster check'"
                                        + " shows the cause")
                        .causedBy(e);
            }
            Reason reason =
                    switch (JmsError.of(e.responseCode())) {
                        case INVALID_DESTINATION, XID_UNKNOWN -> Reason.NOT_FOUND;
                        case INVALID_REQUEST, INVALID_SELECTOR, LIMIT_EXCEEDED -> Reason.INVALID;
                        case ILLEGAL_STATE,
                                FULL,
                                UNSUPPORTED,
                                ROLLED_BACK,
                                HEURISTIC_COMMIT,
                                HEURISTIC_ROLLBACK ->
                                Reason.CONFLICT;
                        default -> Reason.FAILED;
                    };
            throw new ManagementException(reason, withoutResponseCode(e), e);
        }
    }

    private JmsFields callOnceRouted(JmsCommand command, JmsFields request) {
        try {
            return cluster.admin().jms(command, request);
        } catch (WaystationException e) {
            if (e.responseCode() != ResponseCode.TOPIC_NOT_EXIST) {
                throw e;
            }
            // The command was not sent, so it cannot run twice.
            String _ = Polling.until(() -> cluster.admin().jmsMaster(), _ -> true, ROUTE_WAIT_NS);
            return cluster.admin().jms(command, request);
        }
    }

    /**
     * Removes the RocketMQ response code that the client appends, which tells an operator nothing.
     */
    private static Text withoutResponseCode(WaystationException e) {
        String code = " [" + ResponseCode.describe(e.responseCode()) + "]";
        return ClientErrors.text(e)
                .map(part ->
                        part.endsWith(code)
                                ? part.substring(0, part.length() - code.length())
                                : part);
    }

    static JmsFields request(DestinationKind kind, String name) {
        return new JmsFields().with(JmsField.DESTINATION, address(kind, name));
    }

    static JmsAddress address(DestinationKind kind, String name) {
        JmsAddress.Kind addressKind =
                kind == DestinationKind.QUEUE ? JmsAddress.Kind.QUEUE : JmsAddress.Kind.TOPIC;
        return new JmsAddress(addressKind, validName(name));
    }

    public static JmsFields withArguments(JmsFields request, Map<String, ?> arguments) {
        return request.with(JmsField.PROPERTIES, new HashMap<String, @Nullable Object>(arguments));
    }

    /** Applies one of the broker's rules in advance, and translates its error. */
    static <T> T valid(Supplier<T> validation) {
        try {
            return validation.get();
        } catch (WireException e) {
            throw new ManagementException(Reason.INVALID, ClientErrors.text(e), e);
        }
    }

    /** Like {@link #valid}, for a rule without a result. */
    static void check(Runnable rule) {
        boolean _ =
                valid(() -> {
                    rule.run();
                    return true;
                });
    }

    static String validName(String name) {
        if (!JmsAddress.isValidName(name)) {
            throw Rejection.DESTINATION_NAME.exception();
        }
        return name;
    }
}
