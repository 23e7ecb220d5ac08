package io.waystation.broker.group.metadata;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.ConsumerGroupSettings;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.Overlay;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Validates and writes changes to topics and consumer groups. Confined to the group's executor,
 * except for the {@link TopicCommands}.
 */
public final class TopicWriter implements TopicCommands {
    private static final int READ_WRITE = TopicSettings.READ | TopicSettings.WRITE;

    private final Supplier<GroupSetup.Topics> rules;
    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final OffsetWriter offsets;
    private final StateLimits limits;
    private final DeletionLog deletions;
    private final Predicate<String> mayCreateTopic;
    private final LongSupplier creationTimeMs;
    private final CommandDispatcher dispatcher;

    /**
     * What the writer depends on outside the log.
     *
     * @param mayCreateTopic returns whether a send may automatically create the named topic
     * @param creationTimeMs returns the time to store in a new consumer group
     */
    public record Context(
            Supplier<GroupSetup.Topics> rules,
            Predicate<String> mayCreateTopic,
            LongSupplier creationTimeMs,
            CommandDispatcher dispatcher) {}

    public TopicWriter(
            Overlay overlay,
            BatchPipeline pipeline,
            OffsetWriter offsets,
            StateLimits limits,
            DeletionLog deletions,
            Context context) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.offsets = offsets;
        this.limits = limits;
        this.deletions = deletions;
        rules = context.rules;
        mayCreateTopic = context.mayCreateTopic;
        creationTimeMs = context.creationTimeMs;
        dispatcher = context.dispatcher;
    }

    @Override
    public void putTopic(TopicSettings settings, Reply<TopicSettings> reply) {
        dispatcher.post(() -> put(settings, reply), reply);
    }

    @Override
    public void deleteTopic(String name, Completion completion) {
        dispatcher.post(() -> delete(name, completion), completion);
    }

    @Override
    public void putGroup(ConsumerGroupSettings settings, Completion completion) {
        dispatcher.post(() -> put(withCreationTime(settings), completion), completion);
    }

    @Override
    public void ensureGroup(String name, Completion completion) {
        dispatcher.post(() -> doEnsureGroup(name, completion), completion);
    }

    @Override
    public void deleteGroup(String name, boolean deletesOffsets, Completion completion) {
        dispatcher.post(() -> doDeleteGroup(name, deletesOffsets, completion), completion);
    }

    /**
     * Creates or updates a topic. A new topic is assigned the next topic number. An auto-creation
     * request ({@link TopicSettings#AUTOMATIC}) never overwrites an existing topic.
     */
    private void put(TopicSettings requested, Reply<TopicSettings> reply) {
        Refusal refusal = validate(requested);
        if (refusal != null) {
            reply.refused(refusal);
            return;
        }
        TopicSettings existing = overlay.topic(requested.name());
        TopicSettings settings =
                requested.withNumber(
                        existing == null ? overlay.newTopicNumber() : existing.number());
        if (existing != null && (settings.equals(existing) || settings.isAutomatic())) {
            pipeline.completeAfterCommit(reply.with(existing));
            return;
        }
        if (existing != null && settings.readQueues() != existing.readQueues()) {
            offsets.startInChangedQueues(existing, settings.readQueues());
        }
        write(pipeline.open(length(settings.name())), settings, false);
        pipeline.complete(reply.with(settings));
        if (existing != null) {
            // Seal the batch, which may contain start offsets for added queues. An offset commit
            // discards the queue's open POP deliveries, and offsets are written at the end of a
            // batch. A delivery added to this batch later would therefore be discarded too.
            pipeline.seal();
        }
    }

    private void delete(String name, Completion completion) {
        TopicSettings topic = overlay.topic(name);
        if (topic == null) {
            pipeline.completeAfterCommit(completion);
            return;
        }
        BatchBuilder batch = pipeline.open(length(name));
        delete(batch, topic);
        // Delete the POP retry topics too, so that a new topic of this name does not inherit their
        // messages.
        overlay.popRetryTopics(name).forEach(retries -> delete(batch, retries));
        pipeline.complete(completion);
    }

    private void delete(BatchBuilder batch, TopicSettings topic) {
        deletions.keepTopic(batch, topic);
        write(batch, topic, true);
    }

    /**
     * Returns the settings for a topic that a send creates automatically, or null if the send may
     * not create it.
     */
    public @Nullable TopicSettings forFirstSend(String name, int requestedQueues) {
        if (Names.isRetry(name) || Names.isDeadLetter(name) || name.equals(Names.TRACE_TOPIC)) {
            return internal(name);
        }
        if (!rules.get().createsTopics() || !mayCreateTopic.test(name)) {
            return null;
        }
        int queues = Math.clamp(requestedQueues, 1, rules.get().queues());
        int permissions = READ_WRITE | TopicSettings.AUTOMATIC;
        return new TopicSettings(
                name, overlay.newTopicNumber(), queues, queues, permissions, 0, false);
    }

    /** Returns a refusal if the topic limit is reached, or null otherwise. */
    public @Nullable Refusal checkNewTopic(String name) {
        return limits.checkNewTopic(name);
    }

    /** Returns the settings for a new internal topic, which has one queue. */
    public TopicSettings internal(String name) {
        return new TopicSettings(name, overlay.newTopicNumber(), 1, 1, READ_WRITE, 0, false);
    }

    /** Returns the maximum length of the entry that {@link #write} creates for the given name. */
    public static int length(String name) {
        return EntryCodec.SETTINGS_LENGTH_MAX + EntryCodec.textLength(name);
    }

    public void write(BatchBuilder batch, TopicSettings topic, boolean isDeleted) {
        long position = batch.nextPosition();
        ByteBuffer out =
                batch.beginEntry(EntryKind.TOPIC, EntryCodec.VERSION, length(topic.name()));
        EntryCodec.putTopic(out, topic, isDeleted);
        batch.endEntry();
        overlay.putTopic(topic.name(), isDeleted ? null : topic, position);
    }

    /** A group that is undeleted brings its time along. */
    private ConsumerGroupSettings withCreationTime(ConsumerGroupSettings requested) {
        ConsumerGroupSettings existing = overlay.group(requested.name());
        if (existing != null) {
            return requested.createdAt(existing.createdAtMs());
        }
        return requested.createdAtMs() == 0
                ? requested.createdAt(creationTimeMs.getAsLong())
                : requested;
    }

    /** Creates or updates a consumer group, and creates its retry topic if that is missing. */
    private void put(ConsumerGroupSettings requested, Completion completion) {
        String retryTopic = Names.retryTopic(requested.name());
        Refusal refusal = validate(requested);
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        boolean isChanged = !requested.equals(overlay.group(requested.name()));
        boolean lacksTopic = overlay.topic(retryTopic) == null;
        if (!isChanged && !lacksTopic) {
            pipeline.completeAfterCommit(completion);
            return;
        }
        BatchBuilder batch = pipeline.open(EntryCodec.groupLength(requested) + length(retryTopic));
        if (isChanged) {
            write(batch, requested, false);
        }
        if (lacksTopic) {
            int queues = requested.retryQueues();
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

    /** Creates a consumer group with default settings unless it exists. */
    private void doEnsureGroup(String name, Completion completion) {
        ConsumerGroupSettings existing = overlay.group(name);
        Refusal refusal = existing == null ? rules.get().refusalOfUnknown(name) : null;
        if (refusal != null) {
            completion.refused(refusal);
            return;
        }
        put(existing == null ? ConsumerGroupSettings.defaults(name) : existing, completion);
    }

    /**
     * Deletes a consumer group if it exists.
     *
     * @param deletesOffsets whether to delete its offsets too
     */
    private void doDeleteGroup(String name, boolean deletesOffsets, Completion completion) {
        BatchBuilder batch = pipeline.open(length(name));
        deletions.keepGroup(batch, name, deletesOffsets);
        ConsumerGroupSettings group = overlay.group(name);
        if (group != null) {
            write(batch, group, true);
        }
        if (deletesOffsets) {
            offsets.deleteAll(name);
        }
        pipeline.completeAfterCommit(completion);
    }

    private void write(BatchBuilder batch, ConsumerGroupSettings group, boolean isDeleted) {
        long position = batch.nextPosition();
        ByteBuffer out =
                batch.beginEntry(
                        EntryKind.CONSUMER_GROUP,
                        EntryCodec.VERSION,
                        EntryCodec.groupLength(group));
        EntryCodec.putGroup(out, group, isDeleted);
        batch.endEntry();
        overlay.putGroup(group.name(), isDeleted ? null : group, position);
    }

    private @Nullable Refusal validate(TopicSettings topic) {
        if (!Names.isLegalTopic(topic.name())) {
            return new Refusal(
                    Reason.TOPIC_ILLEGAL,
                    "'"
                            + topic.name()
                            + "' is not a legal topic: 1 to 127 letters, digits, % | _ -");
        }
        if (isOutOfRange(topic.readQueues()) || isOutOfRange(topic.targetQueues())) {
            return new Refusal(
                    Reason.INVALID,
                    "a topic must have 1 to "
                            + TopicSettings.QUEUES_MAX
                            + " queues; only its write queues may be 0");
        }
        return overlay.topic(topic.name()) == null ? checkNewTopic(topic.name()) : null;
    }

    private @Nullable Refusal validate(ConsumerGroupSettings group) {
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
