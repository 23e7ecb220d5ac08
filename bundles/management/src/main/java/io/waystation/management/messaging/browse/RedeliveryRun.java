package io.waystation.management.messaging.browse;

import io.waystation.client.WaystationException;
import io.waystation.internal.call.DeadLetterCalls;
import io.waystation.internal.call.DeadLetterCalls.Batch;
import io.waystation.internal.call.DeadLetterCalls.Outcome;
import io.waystation.internal.call.DeadLetterCalls.Range;
import io.waystation.internal.call.DeadLetterCalls.Redeliver;
import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.message.Names;

import java.util.List;
import java.util.stream.Stream;

/**
 * One redelivery or its preview, in batches that the masters copy. Not thread-safe; calls block.
 */
final class RedeliveryRun {

    /** The number of batches that a preview reads. A batch has up to 256 messages or 1 MiB. */
    private static final int PREVIEW_BATCHES_MAX = 40;

    private final DeadLetterMarks marks;
    private final String group;
    private final DeadLetterSelection selection;
    private final List<QueueRange> ranges;
    private final long selected;
    private final long repeated;
    private List<Outcome> outcomes = List.of();

    RedeliveryRun(DeadLetterMarks marks, DeadLetterSelection selection) {
        this.marks = marks;
        this.group = marks.group();
        this.selection = selection;
        List<QueueRange> chosen = selection.resolve(marks);
        List<QueueRange> pending = marks.pendingIn(chosen);
        ranges = selection.again() ? chosen : pending;
        selected = marks.count(chosen);
        repeated = pending.equals(chosen) ? 0 : selected - marks.count(pending);
    }

    Redelivery preview() {
        int batches = 0;
        for (QueueRange range : ranges) {
            QueueRange rest = range;
            while (!rest.isEmpty() && batches++ < PREVIEW_BATCHES_MAX) {
                rest = rest.startingAt(copyBatch(rest, true));
            }
        }
        return result();
    }

    Redelivery apply(BulkResend.Progress progress) {
        try {
            for (QueueRange range : ranges) {
                QueueRange rest = range;
                while (!rest.isEmpty()) {
                    long skippedBefore = skipped();
                    QueueRange batch = rest.endingAt(copyBatch(rest, false));
                    Redelivery soFar = result();
                    if (!soFar.obstacle().isEmpty()) {
                        throw new ManagementException(Reason.INVALID, soFar.obstacle());
                    }
                    // The master marks what it copies, except in a repeat.
                    // Skipped dead letters must stay pending.
                    if (skipped() == skippedBefore) {
                        marks.pendingIn(List.of(batch)).forEach(marks::mark);
                    }
                    if (!progress.update(soFar.examined(), soFar.redelivered())) {
                        return soFar;
                    }
                    rest = rest.startingAt(batch.to());
                }
            }
            return result();
        } catch (WaystationException e) {
            if (e.responseCode() == ResponseCode.NO_MESSAGE) {
                throw DeadLetterMarks.conflict();
            }
            throw Reason.FAILED
                    .because(
                            "REDELIVERY_STOPPED",
                            "Redelivery stopped after {0} messages: {1}",
                            result().redelivered(),
                            ClientErrors.text(e))
                    .causedBy(e);
        }
    }

    private long skipped() {
        Redelivery soFar = result();
        return soFar.examined() - soFar.redelivered();
    }

    /** Has the master process the start of a range, and returns the offset at which to continue. */
    private long copyBatch(QueueRange range, boolean isPreview) {
        String brokerGroup = range.queue().brokerName();
        Range offsets = marks.offsets(range);
        Batch batch =
                isPreview
                        ? marks.cluster().callMaster(brokerGroup, DeadLetterCalls.PREVIEW, offsets)
                        : marks.cluster()
                                .callMaster(
                                        brokerGroup,
                                        DeadLetterCalls.REDELIVER,
                                        new Redeliver(offsets, !selection.again()));
        outcomes =
                Outcome.sum(Stream.concat(outcomes.stream(), batch.outcomes().stream()).toList());
        return batch.next();
    }

    private Redelivery result() {
        Text obstacle = Text.EMPTY;
        for (Outcome outcome : outcomes) {
            obstacle =
                    switch (outcome.route()) {
                        case PULL_CONSUMERS ->
                                Text.of(
                                        "REDELIVERY_PULL_CONSUMERS",
                                        "The group's members are pull consumers that do not read"
                                            + " its retry topic. Subscribe them to {0}, or resend"
                                            + " the dead letters",
                                        Names.retryTopic(group));
                        case UNKNOWN ->
                                Text.of(
                                        "REDELIVERY_MODE_UNKNOWN",
                                        "The brokers do not know how the group consumes. Start one"
                                                + " of its consumers first");
                        case BROADCASTING ->
                                Text.of(
                                        "REDELIVERY_BROADCASTING",
                                        "The group's members are broadcasting consumers, which have"
                                            + " no retry topic. Resend the dead letters instead");
                        default -> obstacle;
                    };
        }
        return new Redelivery(selected, repeated, outcomes, obstacle);
    }
}
