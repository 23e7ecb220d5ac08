package io.waystation.management.messaging.jms;

import static io.waystation.management.messaging.jms.JmsCalls.request;
import static io.waystation.management.messaging.jms.JmsCalls.withArguments;
import static io.waystation.management.messaging.jms.JmsManagement.MOVE_JMS_MESSAGES;
import static io.waystation.management.messaging.jms.JmsManagement.PURGE_JMS_MESSAGES;
import static io.waystation.management.messaging.jms.JmsManagement.change;

import io.waystation.management.ActionContext;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import java.util.Map;
import java.util.TreeMap;

/** Purges, moves and retries JMS messages for one operator. Thread-safe; calls block. */
public final class JmsTransfers {
    private static final String MESSAGES = "messages";

    private final ActionContext context;
    private final JmsCalls broker;
    private final JmsManagement destinations;

    /**
     * The messages of a destination that match a selector and that no consumer holds.
     *
     * @param selector empty for all messages
     */
    public record Selection(
            DestinationKind kind, String name, String selector, boolean isTemporary) {
        private JmsFields toRequest() {
            JmsFields request = request(kind, name);
            JmsAddress.Kind temporary =
                    kind == DestinationKind.QUEUE
                            ? JmsAddress.Kind.TEMPORARY_QUEUE
                            : JmsAddress.Kind.TEMPORARY_TOPIC;
            return isTemporary
                    ? request.with(JmsField.DESTINATION, new JmsAddress(temporary, name))
                    : request;
        }
    }

    /**
     * How many messages a retry has returned, and why the others stay.
     *
     * @param originDeleted those whose queue or subscription no longer exists
     * @param withoutOrigin those that were sent directly to the queue
     * @param duplicates those that a client has rejected as duplicates, which only a selector
     *     retries
     */
    public record Retried(long messages, long originDeleted, long withoutOrigin, long duplicates) {}

    JmsTransfers(ActionContext context, JmsCalls broker, JmsManagement destinations) {
        this.context = context;
        this.broker = broker;
        this.destinations = destinations;
    }

    /** Returns the number of messages that a purge would delete now. */
    public long previewPurge(Selection selection) {
        return context.on(Resource.destination(selection.name))
                .preview(PURGE_JMS_MESSAGES, () -> count(selection));
    }

    /**
     * Deletes messages, and returns their number.
     *
     * @param isPermanent whether to free their space at once, instead of keeping them for an
     *     undelete
     */
    public long purge(Selection selection, boolean isPermanent, boolean acceptLoss) {
        return context.on(Resource.destination(selection.name))
                .apply(
                        PURGE_JMS_MESSAGES,
                        change(
                                selection.kind,
                                selection.name,
                                (isPermanent ? "permanent " : "")
                                        + "selector="
                                        + selection.selector),
                        () -> {
                            JmsManagement.requireConsent(
                                    acceptLoss, selection.name, () -> count(selection));
                            return transfer(
                                    JmsCommand.PURGE,
                                    withArguments(
                                            selection.toRequest(),
                                            Map.of(JmsCommand.UNDOABLE, !isPermanent)),
                                    selection.selector);
                        });
    }

    private long count(Selection selection) {
        return transfer(JmsCommand.PREVIEW_PURGE, selection.toRequest(), selection.selector);
    }

    /** Moves matching messages to an existing queue, and returns their number. */
    public long move(String queue, String target, String selector) {
        // The user's own application could receive the bodies from the target.
        return context.on(Resource.destination(queue), Resource.destination(target))
                .apply(
                        MOVE_JMS_MESSAGES.revealingBodies(),
                        change(
                                DestinationKind.QUEUE,
                                queue,
                                "target=" + target + " selector=" + selector),
                        () ->
                                transfer(
                                        JmsCommand.MOVE,
                                        withArguments(
                                                request(DestinationKind.QUEUE, queue),
                                                Map.of("target", existingTarget(target))),
                                        selector));
    }

    private String existingTarget(String queue) {
        try {
            broker.call(JmsCommand.LIST_DESTINATIONS, request(DestinationKind.QUEUE, queue));
            return queue;
        } catch (ManagementException e) {
            throw e.reason() == Reason.FAILED ? e : e.at("target");
        }
    }

    /** Moves the matching messages of a dead-letter queue back to their original destinations. */
    public Retried retry(String queue, String selector) {
        return context.on(Resource.destination(queue))
                .apply(
                        MOVE_JMS_MESSAGES,
                        change(DestinationKind.QUEUE, queue, "retry selector=" + selector),
                        () -> retry(request(DestinationKind.QUEUE, queue), selector));
    }

    /**
     * Moves the dead letters that came from a destination back to it. The user needs no right to
     * the dead-letter queue, which several teams may share.
     */
    public Retried retryInto(DestinationKind kind, String origin) {
        return context.on(Resource.destination(origin))
                .apply(
                        MOVE_JMS_MESSAGES,
                        change(kind, origin, "retry dead letters"),
                        () -> {
                            DeadLetterSource source =
                                    DeadLetterSource.of(destinations, kind, origin);
                            JmsFields request =
                                    withArguments(
                                            request(DestinationKind.QUEUE, source.queue()),
                                            Map.of(JmsCommand.KEEPS_DUPLICATES, true));
                            return source.ifCreated(
                                    () -> retry(request, source.selector()),
                                    new Retried(0, 0, 0, 0));
                        });
    }

    private Retried retry(JmsFields request, String selector) {
        Map<String, Long> totals = totals(JmsCommand.RETRY, request, selector);
        return new Retried(
                totals.getOrDefault(MESSAGES, 0L),
                totals.getOrDefault("originDeleted", 0L),
                totals.getOrDefault("withoutOrigin", 0L),
                totals.getOrDefault("duplicates", 0L));
    }

    private long transfer(JmsCommand command, JmsFields request, String selector) {
        return totals(command, request, selector).getOrDefault(MESSAGES, 0L);
    }

    /** Runs all steps of a command, and returns the sums of their counts. */
    private Map<String, Long> totals(JmsCommand command, JmsFields request, String selector) {
        request.with(JmsField.SELECTOR, selector);
        Map<String, Long> totals = new TreeMap<>();
        do {
            JmsFields slice = broker.call(command, request);
            totals.merge(MESSAGES, (long) slice.get(JmsField.COUNT), Long::sum);
            for (String name : slice.get(JmsField.PROPERTIES, Map.of()).keySet()) {
                totals.merge(name, new Attributes(slice).number(name), Long::sum);
            }
            request.with(JmsField.CONTINUATION, slice.find(JmsField.CONTINUATION));
        } while (request.has(JmsField.CONTINUATION));
        return totals;
    }
}
