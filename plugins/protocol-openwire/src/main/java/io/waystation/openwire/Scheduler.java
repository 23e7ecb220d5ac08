package io.waystation.openwire;

import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULED_ID;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_BROWSE;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_END_TIME;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_REMOVE;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_REMOVEALL;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_ACTION_START_TIME;
import static org.apache.activemq.ScheduledMessage.AMQ_SCHEDULER_MANAGEMENT_DESTINATION;

import io.waystation.openwire.message.BrowsedJob;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSchedule;

import org.apache.activemq.advisory.AdvisorySupport;
import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * Answers one request to the management destination of ActiveMQ's scheduler. Like ActiveMQ, it
 * ignores a request that is incomplete or has an unknown action.
 */
record Scheduler(QueueSchedule schedule, QueueMessage request, Replies replies) {
    /** Makes a {@code REMOVE} fail if it has cancelled nothing, which ActiveMQ never reports. */
    private static final String MUST_CANCEL = "JMS_WaystationMustCancel";

    static boolean isDestination(String name) {
        String prefix = AMQ_SCHEDULER_MANAGEMENT_DESTINATION;
        return name.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    static CompletionStage<Void> answer(
            QueueConnection queues, QueueMessage request, Replies replies) {
        Scheduler scheduler = new Scheduler(queues.schedule(), request, replies);
        return switch (String.valueOf(request.properties().get(AMQ_SCHEDULER_ACTION))) {
            case AMQ_SCHEDULER_ACTION_BROWSE ->
                    request.replyTo() == null ? Client.DONE : scheduler.browse(List.of());
            case AMQ_SCHEDULER_ACTION_REMOVE -> scheduler.remove();
            case AMQ_SCHEDULER_ACTION_REMOVEALL -> scheduler.removeAll();
            default -> Client.DONE;
        };
    }

    private CompletionStage<Void> browse(List<Long> cursor) {
        return schedule.list(startMs(), endMs(), cursor)
                .thenCompose(page ->
                        replies.send(page.jobs().stream().map(this::replyOf).toList())
                                .thenCompose(_ ->
                                        page.next().isEmpty() ? Client.DONE : browse(page.next())));
    }

    private CompletionStage<Void> remove() {
        String id = request.properties().get(AMQ_SCHEDULED_ID) instanceof String text ? text : "";
        boolean mustCancel =
                Boolean.parseBoolean(String.valueOf(request.properties().get(MUST_CANCEL)));
        return schedule.cancel(id)
                .thenAccept(isCancelled -> {
                    if (mustCancel && !isCancelled) {
                        throw new ProtocolException(
                                Reason.ILLEGAL_STATE,
                                "The job "
                                        + id
                                        + " was not cancelled. It may have become due, or have been"
                                        + " cancelled already");
                    }
                });
    }

    /** ActiveMQ would ignore a single time, and remove all jobs. */
    private CompletionStage<Void> removeAll() {
        if (has(AMQ_SCHEDULER_ACTION_START_TIME) != has(AMQ_SCHEDULER_ACTION_END_TIME)) {
            throw new ProtocolException(
                    Reason.INVALID,
                    "REMOVEALL needs both %s and %s, or neither"
                            .formatted(
                                    AMQ_SCHEDULER_ACTION_START_TIME,
                                    AMQ_SCHEDULER_ACTION_END_TIME));
        }
        return schedule.cancelAll(startMs(), endMs()).thenAccept(_ -> {});
    }

    private long startMs() {
        return time(AMQ_SCHEDULER_ACTION_START_TIME, 0);
    }

    private long endMs() {
        return time(AMQ_SCHEDULER_ACTION_END_TIME, Long.MAX_VALUE);
    }

    private long time(String property, long withoutRange) {
        if (!has(AMQ_SCHEDULER_ACTION_START_TIME) || !has(AMQ_SCHEDULER_ACTION_END_TIME)) {
            return withoutRange;
        }
        try {
            return Long.parseLong(String.valueOf(request.properties().get(property)));
        } catch (NumberFormatException e) {
            throw new ProtocolException(
                    Reason.INVALID, "The property " + property + " must be a time in milliseconds");
        }
    }

    private boolean has(String property) {
        return request.properties().get(property) != null;
    }

    private QueueMessage replyOf(QueueSchedule.Job job) {
        QueueMessage scheduled = job.message();
        Map<String, @Nullable Object> properties = new LinkedHashMap<>(scheduled.properties());
        // Artemis's delivery time would delay the reply too.
        properties.remove("_AMQ_SCHED_DELIVERY");
        properties.put(AMQ_SCHEDULED_ID, job.id());
        return replies.newMessage(scheduled.body())
                .type(AdvisorySupport.ADIVSORY_MESSAGE_TYPE)
                .timestampMs(scheduled.timestampMs())
                .priority(scheduled.priority())
                .expirationMs(scheduled.expirationMs())
                .correlationId(scheduled.correlationId())
                .replyTo(scheduled.replyTo())
                .properties(properties)
                .original(BrowsedJob.of(scheduled))
                // The reply has the deduplication key of its job, and may be asked for again.
                .sentBack(true)
                .build();
    }
}
