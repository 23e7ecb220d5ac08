package io.waystation.management.messaging.browse;

import io.waystation.client.Message;
import io.waystation.client.Producer;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.WaystationException;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ClientErrors;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.connect.Omissions;
import io.waystation.management.core.connect.Omissions.Tracked;
import io.waystation.management.messaging.FoundMessage;
import io.waystation.management.messaging.MessageDraft;
import io.waystation.management.messaging.Messages;
import io.waystation.wire.message.Names;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Resends any number of stored messages on behalf of one user. Thread-safe; calls block.
 *
 * <p>Dead letters are marked after each acknowledged batch, so an interrupted run skips nothing and
 * repeats at most one batch.
 */
public final class BulkResend {
    private final ActionContext context;
    private final Cluster cluster;

    /**
     * The dead letters of a consumer group, and how many of them are not processed yet.
     *
     * @param isComplete false if a broker group is unknown, so that both are lower bounds
     */
    public record DeadLetterCount(long total, long pending, boolean isComplete) {}

    /** The result of a bulk resend: the number of resent messages that brokers acknowledged. */
    public record ResendResult(long resent) {}

    /**
     * A callback for the progress of a bulk resend. It is invoked on the thread that runs the
     * resend.
     */
    public interface Progress {
        /**
         * Receives the total numbers of scanned and resent messages after each batch. Returning
         * false stops the resend.
         */
        boolean update(long scanned, long resent);
    }

    public BulkResend(ActionContext context, Cluster cluster) {
        this.context = context;
        this.cluster = cluster;
    }

    @Endpoint(
            route = "GET /groups/{name}/dead-letters",
            action = "SEE_MESSAGES",
            summary = "Counts the dead letters of a consumer group")
    public DeadLetterCount countDeadLetters(String group) {
        return context.on(Resource.group(group))
                .read(
                        Messages.SEE_MESSAGES,
                        () -> {
                            DeadLetterMarks marks = new DeadLetterMarks(cluster, group);
                            Tracked<Long> pending =
                                    Omissions.track(() -> marks.count(marks.pending()));
                            return new DeadLetterCount(
                                    marks.total(), pending.value(), pending.isComplete());
                        });
    }

    @Endpoint(
            route = "POST /groups/{name}/dead-letters/resend",
            action = "RESEND_MESSAGE",
            summary =
                    "Resends all pending dead letters to their original topics and marks them as"
                            + " resent")
    public ResendResult resendDeadLetters(String group) {
        return resendDeadLetters(group, (scanned, resent) -> true);
    }

    /**
     * Resends the dead letters that are currently pending. Messages that are dead-lettered again
     * are left for the next run. Fails before it sends anything if a broker group has no master.
     */
    public ResendResult resendDeadLetters(String group, Progress progress) {
        DeadLetterMarks marks = new DeadLetterMarks(cluster, group);
        return context.on(Resource.group(group))
                .apply(
                        Messages.RESEND_MESSAGE,
                        new Change(Names.dlqTopic(group), "", "all pending dead letters"),
                        () -> {
                            marks.requireAll();
                            return resend(
                                    marks.pending(), message -> true, marks::markOnce, progress);
                        });
    }

    /**
     * Resends every message that matches a search. Unlike {@link #resendDeadLetters}, it does not
     * record which messages were resent.
     */
    public ResendResult resendAll(MessageBrowser.Selection selection, Progress progress) {
        MessageQuery query = selection.query();
        Predicate<Resource> bodies =
                context.bodies(
                        Resource.topic(query.topic()),
                        new Change(query.topic(), "", query.toString()));
        // Which messages a text selects must not tell what a withheld body contains.
        Predicate<FoundMessage> filter =
                message ->
                        query.matches(
                                query.text().isEmpty() ? message : message.restrictedTo(bodies));
        return context.on(Resource.topic(query.topic()))
                .apply(
                        Messages.RESEND_MESSAGE,
                        new Change(query.topic(), "", query.toString()),
                        () -> resend(selection.ranges(), filter, sent -> {}, progress));
    }

    private ResendResult resend(
            List<QueueRange> ranges,
            Predicate<FoundMessage> filter,
            Consumer<QueueRange> onSent,
            Progress progress) {
        long scanned = 0;
        long resent = 0;
        try (Producer producer = cluster.producer()) {
            for (QueueRange range : ranges) {
                for (List<ReceivedMessage> batch = read(range);
                        !batch.isEmpty();
                        batch = read(range.startingAt(batch.getLast().offset() + 1))) {
                    resent += send(producer, batch, filter);
                    scanned += batch.size();
                    onSent.accept(
                            new QueueRange(
                                    range.queue(),
                                    batch.getFirst().offset(),
                                    batch.getLast().offset() + 1));
                    if (!progress.update(scanned, resent)) {
                        return new ResendResult(resent);
                    }
                }
            }
            return new ResendResult(resent);
        } catch (CompletionException | WaystationException | IllegalArgumentException e) {
            Throwable cause =
                    e instanceof CompletionException
                            ? Objects.requireNonNullElse(e.getCause(), e)
                            : e;
            throw Reason.FAILED
                    .because(
                            "RESEND_STOPPED",
                            "Resending stopped after {0} messages: {1}",
                            resent,
                            ClientErrors.text(cause))
                    .causedBy(cause);
        }
    }

    private List<ReceivedMessage> read(QueueRange range) {
        return QueueReader.pull(puller(), range, QueueReader.BATCH);
    }

    private int send(
            Producer producer, List<ReceivedMessage> batch, Predicate<FoundMessage> filter) {
        List<Message> copies = new ArrayList<>();
        for (ReceivedMessage stored : batch) {
            FoundMessage found = FoundMessage.of(stored);
            if (filter.test(found)) {
                copies.add(MessageDraft.copyOf(found).withBodyOf(stored));
            }
        }
        // Dead letters return to their original topics, which may be another application's.
        copies.stream()
                .map(Message::topic)
                .distinct()
                .forEach(topic ->
                        context.on(Resource.topic(topic)).require(Messages.RESEND_MESSAGE));
        CompletableFuture.allOf(
                        copies.stream()
                                .map(producer::sendAsync)
                                .toArray(CompletableFuture<?>[]::new))
                .join();
        return copies.size();
    }

    private Puller puller() {
        return cluster.client().puller(Cluster.CONSOLE_GROUP);
    }
}
