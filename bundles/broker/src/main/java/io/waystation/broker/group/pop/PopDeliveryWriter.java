package io.waystation.broker.group.pop;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.PopCodec;
import io.waystation.broker.group.format.PopDelivery;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import java.util.List;

/**
 * Writes the deliveries of a POP request to the log and the overlay. Confined to the group's
 * executor.
 */
final class PopDeliveryWriter {
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final NodeClock clock;
    private final PopRanges ranges;

    /** How the caller is to complete the request. */
    enum Outcome {
        /**
         * Nothing was written, because an earlier batch has failed or the offset was reset since
         * the read.
         */
        OFFSET_CHANGED,
        /** Only the offset has moved, because no message matched. */
        EMPTY,
        /** The response must wait for the open batch. */
        AWAITS_COMMIT,
        /**
         * The response may precede the commit. If the entry is lost, the messages are redelivered
         * like unacknowledged ones.
         */
        DELIVERED
    }

    PopDeliveryWriter(Overlay overlay, BatchPipeline pipeline, NodeClock clock, PopRanges ranges) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.clock = clock;
        this.ranges = ranges;
    }

    Outcome write(PopAttempt attempt) {
        PopCommand command = attempt.poll().command();
        PopCommand.Parameters parameters = command.parameters();
        PopCodec.DeliveryAttributes attributes =
                new PopCodec.DeliveryAttributes(
                        parameters.group(),
                        Math.max(clock.wallMs(), attempt.popTimeMsMin()),
                        parameters.invisibleMs(),
                        parameters.isOrdered(),
                        command.holder());
        List<PopCodec.Part> parts = attempt.parts();
        int length = PopCodec.deliveriesLengthMax(attributes, parts);
        boolean awaitsCommit = parameters.isOrdered() || !pipeline.mayRespondEarly();
        BatchBuilder batch = awaitsCommit ? pipeline.open(length) : pipeline.openLingering(length);
        if (!attempt.ranges().stream().allMatch(ranges::isOffsetUnchanged)) {
            return Outcome.OFFSET_CHANGED;
        }
        long position = batch.nextPosition();
        PopCodec.putDeliveries(
                batch.beginEntry(EntryKind.POP_DELIVERY, EntryCodec.VERSION, length),
                attributes,
                parts);
        batch.endEntry();
        parts.forEach(part -> overlay.putPopNext(part.key(), part.next(), position));
        if (parameters.isOrdered()) {
            recordOrdered(attempt, attributes, batch);
        }
        command.skipped(attempt.skipped());
        command.setResult(attributes.popTimeMs(), ranges.remaining(attempt));
        if (attempt.messages() == 0) {
            return Outcome.EMPTY;
        }
        if (awaitsCommit) {
            return Outcome.AWAITS_COMMIT;
        }
        parts.forEach(part -> deliver(attributes, part, position));
        return Outcome.DELIVERED;
    }

    private void recordOrdered(
            PopAttempt attempt, PopCodec.DeliveryAttributes attributes, BatchBuilder batch) {
        String id = attempt.poll().command().attemptId();
        for (PopCodec.Part part : attempt.parts()) {
            if (!part.offsets().isEmpty()) {
                ranges.rememberAttempt(part.key(), id);
            }
        }
        for (PopDelivery delivery : attempt.repeated()) {
            if (overlay.delivery(delivery.receipt()) != null) {
                PopWriter.putInvisible(
                        batch,
                        overlay,
                        delivery.renewed(
                                attributes.popTimeMs(),
                                attributes.invisibleMs(),
                                false,
                                attributes.holder()));
            }
        }
    }

    private void deliver(
            PopCodec.DeliveryAttributes attributes, PopCodec.Part part, long position) {
        for (long offset : part.offsets()) {
            PopDelivery delivery = PopDelivery.of(part.key(), offset, 1, attributes);
            overlay.putDelivery(delivery.receipt(), delivery, position);
        }
    }
}
