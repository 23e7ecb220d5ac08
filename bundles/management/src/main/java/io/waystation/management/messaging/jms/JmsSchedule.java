package io.waystation.management.messaging.jms;

import static io.waystation.management.messaging.jms.JmsManagement.PURGE_JMS_MESSAGES;

import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.Messages;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Lists and cancels scheduled JMS messages for one operator. Thread-safe; calls block. */
public final class JmsSchedule {
    private static final int PAGE_SIZE = 100;

    private final ActionContext context;
    private final JmsCalls broker;

    /**
     * The scheduled messages to which a request applies. An empty text does not restrict them.
     *
     * @param name the destination in which they wait
     */
    private record Selection(DestinationKind kind, String name, String jobId, String selector) {
        Resource resource() {
            return name.isEmpty() ? Resource.CLUSTER : Resource.destination(name);
        }

        Change change(String verb) {
            String detail = verb + " scheduled jobId=" + jobId + " selector=" + selector;
            return name.isEmpty()
                    ? new Change("all destinations", "", detail)
                    : JmsManagement.change(kind, name, detail);
        }

        JmsFields toRequest(boolean isUndoable) {
            Map<String, Object> arguments = new HashMap<>(Map.of(JmsCommand.UNDOABLE, isUndoable));
            if (!jobId.isEmpty()) {
                arguments.put(JmsCommand.JOB_ID, jobId);
            }
            JmsFields request = name.isEmpty() ? new JmsFields() : JmsCalls.request(kind, name);
            return JmsCalls.withArguments(request, arguments).with(JmsField.SELECTOR, selector);
        }
    }

    /** A number of messages, each of which counts once however many copies it has. */
    public record Cancelled(long messages) {}

    public JmsSchedule(ActionContext context, Cluster cluster) {
        this.context = context;
        broker = new JmsCalls(cluster);
    }

    /**
     * Returns up to 100 scheduled messages, the earliest due first.
     *
     * @param name the destination in which they wait; empty for all destinations
     * @param cursor the cursor from the previous page; empty for the first page
     */
    @Endpoint(
            route = "GET /jms/scheduled",
            action = "SEE_MESSAGES",
            summary = "Returns a page of the scheduled messages of one destination or of all")
    public JmsMessage.Page list(
            @Default("QUEUE") DestinationKind kind,
            @Default("") String name,
            @Default("") String selector,
            @Default("") String cursor,
            @Default("1024") int previewBytes) {
        Selection selection = new Selection(kind, name, "", selector);
        Predicate<Resource> bodies = context.bodies(selection.resource(), selection.change("list"));
        return context.on(selection.resource())
                .read(Messages.SEE_MESSAGES, () -> page(selection, cursor, bodies, previewBytes));
    }

    private JmsMessage.Page page(
            Selection selection, String cursor, Predicate<Resource> bodies, int previewBytes) {
        JmsBrowser.checkPreview(previewBytes);
        JmsFields request = selection.toRequest(false);
        List<JmsMessage> messages = new ArrayList<>();
        long[] next = parse(cursor);
        do {
            request.with(JmsField.CONTINUATION, next)
                    .with(JmsField.COUNT, PAGE_SIZE - messages.size());
            JmsFields step = broker.call(JmsCommand.LIST_SCHEDULED, request);
            step.get(JmsField.ITEMS)
                    .forEach(item -> messages.add(JmsMessage.of(item, bodies, previewBytes)));
            next = step.find(JmsField.CONTINUATION);
        } while (next != null && messages.size() < PAGE_SIZE);
        return new JmsMessage.Page(
                messages,
                next == null
                        ? ""
                        : Arrays.stream(next)
                                .mapToObj(Long::toString)
                                .collect(Collectors.joining("-")));
    }

    private static long @Nullable [] parse(String cursor) {
        return cursor.isEmpty()
                ? null
                : Arrays.stream(cursor.split("-", -1))
                        .mapToLong(part -> JmsManagement.number("cursor", part))
                        .toArray();
    }

    @Endpoint(
            route = "GET /jms/scheduled/cancel",
            action = "PURGE_JMS_MESSAGES",
            summary = "Counts the scheduled messages that would be cancelled")
    public Cancelled preview(
            @Default("QUEUE") DestinationKind kind,
            @Default("") String name,
            @Default("") String jobId,
            @Default("") String selector) {
        Selection selection = new Selection(kind, name, jobId, selector);
        return context.on(selection.resource())
                .preview(
                        PURGE_JMS_MESSAGES,
                        () -> new Cancelled(run(JmsCommand.PREVIEW_CANCEL, selection, false)));
    }

    /**
     * Cancels one scheduled message, or those of a destination that match a selector. Without a
     * name, all copies of the message are cancelled.
     *
     * @throws ManagementException NOT_FOUND if the message with the job id was not cancelled
     */
    @Endpoint(
            route = "POST /jms/scheduled/cancel",
            action = "PURGE_JMS_MESSAGES",
            summary = "Cancels scheduled messages, which can be undeleted unless permanent is set")
    public Cancelled cancel(
            @Default("QUEUE") DestinationKind kind,
            @Default("") String name,
            @Default("") String jobId,
            @Default("") String selector,
            @Default("false") boolean permanent,
            @Default("false") boolean acceptLoss) {
        Selection selection = new Selection(kind, name, jobId, selector);
        return context.on(selection.resource())
                .apply(
                        PURGE_JMS_MESSAGES,
                        selection.change(permanent ? "permanently cancel" : "cancel"),
                        () -> cancel(selection, !permanent, acceptLoss));
    }

    private Cancelled cancel(Selection selection, boolean isUndoable, boolean acceptLoss) {
        if (selection.jobId.isEmpty()) {
            JmsManagement.requireConsent(
                    acceptLoss,
                    selection.name,
                    () -> run(JmsCommand.PREVIEW_CANCEL, selection, false));
        }
        long count = run(JmsCommand.CANCEL_SCHEDULED, selection, isUndoable);
        if (count == 0 && !selection.jobId.isEmpty()) {
            throw Reason.NOT_FOUND.because(
                    "JMS_NOT_SCHEDULED",
                    "Nothing was cancelled, because no scheduled message has the job id {0}. It"
                            + " may have become due, or have been cancelled already",
                    selection.jobId);
        }
        return new Cancelled(count);
    }

    private long run(JmsCommand command, Selection selection, boolean isUndoable) {
        if (selection.name.isEmpty() && selection.jobId.isEmpty()) {
            throw Reason.INVALID.because(
                    "JMS_CANCEL_UNNAMED", "Name a destination, or the job id of a message");
        }
        JmsFields request = selection.toRequest(isUndoable);
        long count = 0;
        do {
            JmsFields step = broker.call(command, request);
            count += step.get(JmsField.COUNT);
            request.with(JmsField.CONTINUATION, step.find(JmsField.CONTINUATION));
        } while (request.has(JmsField.CONTINUATION));
        return count;
    }
}
