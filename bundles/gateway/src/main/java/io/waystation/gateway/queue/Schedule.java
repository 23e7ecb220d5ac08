package io.waystation.gateway.queue;

import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.spi.protocol.queue.QueueSchedule;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Lists and cancels scheduled messages on the master, which checks the user's rights. */
record Schedule(Calls calls, Inbox inbox) implements QueueSchedule {
    @Override
    public CompletionStage<Page> list(long fromMs, long toMs, List<Long> cursor) {
        long[] position =
                cursor.isEmpty() ? null : cursor.stream().mapToLong(Long::longValue).toArray();
        return calls.run(
                "list_scheduled",
                () ->
                        step(JmsCommand.LIST_SCHEDULED, range(fromMs, toMs), position)
                                .thenCompose(this::read));
    }

    @Override
    public CompletionStage<Boolean> cancel(String jobId) {
        return calls.run(
                "cancel_scheduled",
                () ->
                        cancelFrom(Map.of(JmsCommand.JOB_ID, jobId), null, 0)
                                .thenApply(count -> count > 0));
    }

    @Override
    public CompletionStage<Long> cancelAll(long fromMs, long toMs) {
        return calls.run("cancel_scheduled", () -> cancelFrom(range(fromMs, toMs), null, 0));
    }

    private static Map<String, @Nullable Object> range(long fromMs, long toMs) {
        return Map.of(JmsCommand.FROM_MS, fromMs, JmsCommand.TO_MS, toMs);
    }

    private CompletableFuture<JmsFields> step(
            JmsCommand command,
            Map<String, @Nullable Object> selection,
            long @Nullable [] position) {
        calls.requireLevel7("Managing scheduled messages");
        return calls.link.call(
                JmsOperation.MANAGE,
                new JmsFields()
                        .with(JmsField.NAME, command.name())
                        .with(JmsField.PROPERTIES, selection)
                        .with(JmsField.CONTINUATION, position));
    }

    private CompletableFuture<Long> cancelFrom(
            Map<String, @Nullable Object> selection, long @Nullable [] position, long before) {
        return step(JmsCommand.CANCEL_SCHEDULED, selection, position)
                .thenCompose(response -> {
                    long count = before + response.get(JmsField.COUNT);
                    return response.has(JmsField.CONTINUATION)
                            ? cancelFrom(selection, response.get(JmsField.CONTINUATION), count)
                            : CompletableFuture.completedFuture(count);
                });
    }

    /** Only the last message of a page can have a chunked body. */
    private CompletableFuture<Page> read(JmsFields response) {
        List<Job> jobs = new ArrayList<>();
        CompletableFuture<?> complete = CompletableFuture.completedFuture(null);
        for (JmsFields item : response.get(JmsField.ITEMS)) {
            JmsFields envelope = JmsFields.decode(item.get(JmsField.MESSAGE));
            int chunkedBytes = envelope.get(JmsField.BODY_LENGTH, 0);
            if (chunkedBytes == 0) {
                jobs.add(jobOf(item, envelope));
            } else if (chunkedBytes > QueueMessage.BODY_BYTES_MAX) {
                jobs.add(jobOf(item, envelope.with(JmsField.BODY_TYPE, null)));
            } else {
                complete = readLarge(item, envelope).thenAccept(jobs::addAll);
            }
        }
        List<Long> next =
                Arrays.stream(response.get(JmsField.CONTINUATION, new long[0])).boxed().toList();
        return complete.thenApply(_ -> new Page(jobs, next));
    }

    /** Returns no job if it has become due or been cancelled meanwhile. */
    private CompletableFuture<List<Job>> readLarge(JmsFields item, JmsFields envelope) {
        JmsFields source =
                new JmsFields()
                        .with(JmsField.NAME, JmsCommand.READ_SCHEDULED.name())
                        .with(JmsField.SCHEDULED_ROW, item.get(JmsField.SCHEDULED_ROW));
        return inbox.withBody(envelope, JmsOperation.MANAGE, () -> source)
                .thenApply(whole -> List.of(jobOf(item, whole)))
                .exceptionallyCompose(thrown ->
                        Refusals.is(JmsError.MESSAGE_GONE, thrown)
                                ? CompletableFuture.completedFuture(List.of())
                                : CompletableFuture.failedFuture(thrown));
    }

    private static Job jobOf(JmsFields item, JmsFields envelope) {
        return new Job(
                item.get(JmsField.NAME),
                Envelopes.decode(
                        envelope,
                        envelope.get(JmsField.EXPIRATION, 0L),
                        item.get(JmsField.DESTINATION)));
    }
}
