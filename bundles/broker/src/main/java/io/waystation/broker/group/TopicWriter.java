package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.Predicate;

/** Decides on topics and consumer groups and writes what was decided. For the executor. */
final class TopicWriter {
    private static final int READ_WRITE = TopicSettings.READ | TopicSettings.WRITE;

    private final GroupSetup.Topics rules;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final OffsetWriter offsets;
    private final StateLimits limits;
    private final Predicate<String> mayMake;

    /**
     * @param mayMake whether a send may make a topic of that name
     */
    TopicWriter(
            GroupSetup.Topics rules,
            Overlay overlay,
            BatchPipeline pipeline,
            OffsetWriter offsets,
            StateLimits limits,
            Predicate<String> mayMake) {
        this.rules = rules;
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.offsets = offsets;
        this.limits = limits;
        this.mayMake = mayMake;
    }

    /**
     * Makes or changes a topic; its number is the group's to choose. An automatic one is made only
     * where none is.
     */
    void put(TopicSettings wanted, Reply<TopicSettings> reply) {
        Refusal refusal = problemOf(wanted);
        if (refusal != null) {
            reply.refused(refusal);
            return;
        }
        TopicSettings before = overlay.topic(wanted.name());
        TopicSettings settings =
                wanted.withNumber(before == null ? overlay.newTopicNumber() : before.number());
        if (before != null && (settings.equals(before) || settings.isAutomatic())) {
            pipeline.completeLater(reply.with(before));
            return;
        }
        if (before != null && settings.readQueues() > before.readQueues()) {
            offsets.startInAddedQueues(before, settings.readQueues());
        }
        write(pipeline.open(length(settings.name())), settings, false);
        pipeline.complete(reply.with(settings));
        if (before != null) {
            // Offsets are written last in a batch, and would reset a POP delivery that joined it.
            pipeline.seal();
        }
    }

    void delete(String name, Completion completion) {
        TopicSettings topic = overlay.topic(name);
        if (topic == null) {
            pipeline.completeLater(completion);
            return;
        }
        // A new topic of this name must not inherit the retries.
        for (TopicSettings retries : overlay.popRetryTopics(name)) {
            write(pipeline.open(length(retries.name())), retries, true);
        }
        write(pipeline.open(length(name)), topic, true);
        pipeline.complete(completion);
    }

    /** What a topic is like that is made by a send; null when it is not. */
    @Nullable TopicSettings forFirstSend(String name, int queuesWanted) {
        if (Names.isRetry(name) || Names.isDeadLetter(name) || name.equals(Names.TRACE_TOPIC)) {
            return internal(name);
        }
        if (!rules.isMadeOnFirstSend() || !mayMake.test(name)) {
            return null;
        }
        int queues = Math.clamp(queuesWanted, 1, rules.queues());
        int permissions = READ_WRITE | TopicSettings.AUTOMATIC;
        return new TopicSettings(
                name, overlay.newTopicNumber(), queues, queues, permissions, 0, false);
    }

    /** Returns why there is no room for another topic, or null. */
    @Nullable Refusal checkNewTopic(String name) {
        return limits.checkNewTopic(name);
    }

    /** What a topic is like that the group makes for itself. */
    TopicSettings internal(String name) {
        return new TopicSettings(name, overlay.newTopicNumber(), 1, 1, READ_WRITE, 0, false);
    }

    /** What {@link #write} takes at most. */
    static int length(String name) {
        return EntryCodec.SETTINGS_LENGTH_MAX + EntryCodec.textLength(name);
    }

    void write(BatchBuilder batch, TopicSettings topic, boolean isGone) {
        long position = batch.nextPosition();
        ByteBuffer out =
                batch.beginEntry(EntryKind.TOPIC, EntryCodec.VERSION, length(topic.name()));
        EntryCodec.putTopic(out, topic, isGone);
        batch.endEntry();
        overlay.putTopic(topic.name(), isGone ? null : topic, position);
    }

    /** Makes or changes a consumer group and sees to it that its retry topic is there. */
    void put(ConsumerGroupSettings wanted, Completion completion) {
        String retryTopic = Names.retryTopic(wanted.name());
        Refusal refusal = problemOf(wanted);
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        boolean isNew = !wanted.equals(overlay.group(wanted.name()));
        boolean lacksTopic = overlay.topic(retryTopic) == null;
        if (!isNew && !lacksTopic) {
            pipeline.completeLater(completion);
            return;
        }
        BatchBuilder batch = pipeline.open(length(wanted.name()) + length(retryTopic));
        if (isNew) {
            write(batch, wanted, false);
        }
        if (lacksTopic) {
            int queues = wanted.retryQueues();
            write(
                    batch,
                    new TopicSettings(
                            retryTopic,
                            overlay.newTopicNumber(),
                            queues,
                            queues,
                            READ_WRITE,
                            0,
                            false),
                    false);
        }
        pipeline.complete(completion);
    }

    /** Makes a consumer group with default settings unless it is there. */
    void ensureGroup(String name, Completion completion) {
        ConsumerGroupSettings known = overlay.group(name);
        Refusal refusal = known == null ? rules.refusalOfUnknown(name) : null;
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        put(known == null ? ConsumerGroupSettings.defaults(name) : known, completion);
    }

    /**
     * @param forgetsOffsets whether its offsets go too
     */
    void deleteGroup(String name, boolean forgetsOffsets, Completion completion) {
        ConsumerGroupSettings group = overlay.group(name);
        if (group != null) {
            write(pipeline.open(length(name)), group, true);
        }
        if (forgetsOffsets) {
            offsets.forget(name);
        }
        pipeline.completeLater(completion);
    }

    private void write(BatchBuilder batch, ConsumerGroupSettings group, boolean isGone) {
        long position = batch.nextPosition();
        ByteBuffer out =
                batch.beginEntry(
                        EntryKind.CONSUMER_GROUP, EntryCodec.VERSION, length(group.name()));
        EntryCodec.putGroup(out, group, isGone);
        batch.endEntry();
        overlay.putGroup(group.name(), isGone ? null : group, position);
    }

    private @Nullable Refusal problemOf(TopicSettings topic) {
        if (!Names.isLegalTopic(topic.name())) {
            return new Refusal(
                    Reason.TOPIC_ILLEGAL,
                    "'"
                            + topic.name()
                            + "' is not a legal topic: 1 to 127 letters, digits, % | _ -");
        }
        if (isOutOfRange(topic.readQueues()) || isOutOfRange(topic.writeQueues())) {
            return new Refusal(
                    Reason.INVALID,
                    "a topic must have 1 to " + TopicSettings.QUEUES_MAX + " queues");
        }
        return overlay.topic(topic.name()) == null ? checkNewTopic(topic.name()) : null;
    }

    private @Nullable Refusal problemOf(ConsumerGroupSettings group) {
        if (!Names.isLegalGroup(group.name())) {
            return new Refusal(Reason.INVALID, Names.illegalGroup(group.name()));
        }
        if (isOutOfRange(group.retryQueues())) {
            return new Refusal(
                    Reason.INVALID,
                    "a retry topic must have 1 to " + TopicSettings.QUEUES_MAX + " queues");
        }
        return overlay.group(group.name()) == null ? limits.checkNewGroup() : null;
    }

    private static boolean isOutOfRange(int queues) {
        return queues < 1 || queues > TopicSettings.QUEUES_MAX;
    }
}
