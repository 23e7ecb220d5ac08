package io.waystation.broker.group.produce;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Refusal.Reason;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.metadata.TopicWriter;
import io.waystation.broker.group.state.Overlay;
import io.waystation.broker.group.state.QueueCursor;
import io.waystation.broker.group.state.WritableTopic;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.internal.log.MessageLimits;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Validates sends and writes their messages. Confined to the group's executor. */
public final class SendWriter implements GroupFeature {

    private static final int HELD_MAX = 1 << 16;
    private static final long HELD_BYTES_MAX = 64 << 20;

    private final Overlay overlay;
    private final BatchPipeline pipeline;
    private final TopicWriter topics;
    private final MessageEncoder encoder;
    private final RandomGenerator random;
    private final NodeClock clock;

    private final Supplier<GroupSetup.Transactions> transactions;
    private final ArrayDeque<SendCommand> held = new ArrayDeque<>();
    private final DiskGuard disk;
    private final StorageGuard storage;
    private long heldBytes;
    private boolean isPaused;

    public SendWriter(
            Overlay overlay,
            BatchPipeline pipeline,
            TopicWriter topics,
            MessageEncoder encoder,
            NodeEnvironment environment,
            Supplier<GroupSetup.Transactions> transactions,
            DiskGuard disk,
            StorageGuard storage) {
        this.overlay = overlay;
        this.pipeline = pipeline;
        this.topics = topics;
        this.encoder = encoder;
        this.random = environment.random();
        this.clock = environment.clock();

        this.transactions = transactions;
        this.disk = disk;
        this.storage = storage;
    }

    /**
     * Writes the messages, or queues the send while the pipeline is full. Refuses it with {@code
     * BUSY} if that queue is full too.
     */
    public void send(SendCommand command) {
        if (mayWrite() && held.isEmpty()) {
            write(command);
        } else if (held.size() < HELD_MAX && heldBytes < HELD_BYTES_MAX) {
            heldBytes += command.bytes();
            held.addLast(command);
        } else {
            command.refused(new Refusal(Reason.BUSY, "too many uncommitted messages"));
        }
    }

    /** Writes queued sends while the pipeline has capacity. Called after a commit. */
    @Override
    public void applied() {
        while (!held.isEmpty() && mayWrite()) {
            write(takeHeld());
        }
    }

    /** Queues all sends, as if the pipeline were full, until {@link #resume} is called. */
    public void pause() {
        isPaused = true;
    }

    /** Ends a pause. The next call to {@link #applied} writes the queued sends. */
    public void resume() {
        isPaused = false;
    }

    private boolean mayWrite() {
        return !isPaused && !pipeline.isFull();
    }

    private SendCommand takeHeld() {
        heldBytes -= held.getFirst().bytes();
        return held.removeFirst();
    }

    @Override
    public void stop(Refusal refusal) {
        refuseWaiting(refusal);
    }

    @Override
    public void refuseWaiting(Refusal refusal) {
        while (!held.isEmpty()) {
            takeHeld().refused(refusal);
        }
    }

    /** Returns whether the disk has no room to deliver scheduled and half messages. */
    public boolean isDiskFull() {
        return disk.isFull(DiskGuard.Write.DELIVERY);
    }

    /** Accounts for the disk space used to deliver a scheduled or half message. */
    public void account(long bytes) {
        disk.account(bytes);
    }

    private void write(SendCommand command) {
        // Open the batch before validating the send. Opening can propose the previous batch, and a
        // failed proposal rolls back state that the validation reads.
        BatchBuilder batch =
                pipeline.open((int) Math.min(command.bytes(), MessageLimits.STORED_BYTES_MAX));
        if (command.effect().isObsolete()) {
            command.refused(
                    new Refusal(
                            Reason.RECEIPT_UNKNOWN,
                            "the message is already acknowledged or redelivered"));
            return;
        }
        WritableTopic topic = overlay.open(command.topic());
        boolean isNew = topic == null;
        TopicSettings changed = neededSettings(command, topic);
        if (changed != null) {
            topic = new WritableTopic(changed);
        }
        Refusal refusal = validate(command, topic);
        if (refusal == null && isNew) {
            refusal = topics.checkNewTopic(command.topic());
        }
        if (topic == null || refusal != null) {
            command.refused(refusal == null ? unknown(command) : refusal);
            return;
        }
        if (changed != null) {
            topics.write(batch, changed, false);
        }
        put(command, topic, batch);
        command.effect().write(batch);
        pipeline.complete(command);
    }

    /** Returns the settings with which a send creates or changes its topic, or null for none. */
    private @Nullable TopicSettings neededSettings(
            SendCommand command, @Nullable WritableTopic existing) {
        if (existing != null) {
            return PriorityQueues.widenedRetryTopic(existing.settings(), overlay);
        }
        TopicSettings created = topics.forFirstSend(command.topic(), command.topicQueues());
        return created == null
                ? null
                : Objects.requireNonNullElse(
                        PriorityQueues.widenedRetryTopic(created, overlay), created);
    }

    private void put(SendCommand command, WritableTopic topic, BatchBuilder batch) {
        int queueId =
                topic.settings().isPriority()
                        ? PriorityQueues.queueId(command, topic.settings())
                        : command.queueId();
        if (queueId < 0) {
            queueId = random.nextInt(topic.settings().targetQueues());
        }
        List<MessageDraft> messages = command.messages();
        for (int i = 0; i < messages.size(); i++) {
            MessageDraft draft = messages.get(i);
            if (draft.half() != null || isScheduled(draft)) {
                putPending(batch, topic, queueId, draft);
            } else {
                deliver(batch, topic, queueId, draft);
            }
        }
        command.setResult(queueId, batch.storeTimeMs());
    }

    /**
     * Appends a message to a queue; it becomes readable once committed. The caller must have
     * reserved space in the batch.
     */
    public void deliver(BatchBuilder batch, WritableTopic topic, int queueId, MessageDraft draft) {
        QueueCursor cursor = overlay.cursor(topic, queueId, pipeline.batchNumber());
        draft.setLocation(queueId, cursor.assignOffset(), batch.nextPosition());
        encoder.put(batch, draft, topic);
    }

    /**
     * Writes messages to the first queue of a topic. A missing topic is created with one queue, and
     * only in this broker group.
     */
    public void deliverAll(BatchBuilder batch, String name, List<MessageDraft> drafts) {
        if (overlay.open(name) == null) {
            int permissions = TopicSettings.READ | TopicSettings.WRITE;
            topics.write(
                    batch,
                    new TopicSettings(name, overlay.newTopicNumber(), 1, 1, permissions, 0, false),
                    false);
        }
        WritableTopic topic = Objects.requireNonNull(overlay.open(name));
        drafts.forEach(draft -> deliver(batch, topic, 0, draft));
    }

    /**
     * Returns whether the message's delivery time is in the future. It is compared with the wall
     * clock rather than the store time, because the store time never decreases and so stays ahead
     * after the clock is set back.
     */
    private boolean isScheduled(MessageDraft draft) {
        return draft.deliverAtMs() > 0 && draft.deliverAtMs() > clock.wallMs();
    }

    private void putPending(
            BatchBuilder batch, WritableTopic topic, int queueId, MessageDraft draft) {
        MessageDraft.Half half = draft.half();
        long position = batch.nextPosition();
        // A pending message has no queue offset yet, so it is stored with offset 0.
        draft.setLocation(queueId, 0, position);
        if (half == null) {
            encoder.putPending(batch, draft, topic, draft.deliverAtMs());
            return;
        }
        long untilCheckMs =
                half.immunityMs() < 0 ? transactions.get().timeoutMs() : half.immunityMs();
        encoder.putPending(batch, draft, topic, clock.wallMs() + untilCheckMs);
        draft.setLocation(queueId, position, position);
    }

    private @Nullable Refusal validate(SendCommand command, @Nullable WritableTopic topic) {
        if (disk.isFullFor(DiskGuard.Write.to(command.topic()), command.bytes())) {
            return new Refusal(
                    Reason.DISK_FULL,
                    "the disk is almost full: writes are rejected until space is freed");
        }
        if (topic == null) {
            return unknown(command);
        }
        int length = length(command.messages(), topic);
        if (length > MessageLimits.STORED_BYTES_MAX) {
            return new Refusal(
                    Reason.TOO_LARGE, length + " bytes exceed the size limit of a request");
        }
        TopicSettings settings = topic.settings();
        if (!settings.isWritable()) {
            return new Refusal(
                    Reason.NO_PERMISSION,
                    Text.of("TOPIC_NOT_WRITABLE", "topic {0} is not writable", command.topic())
                            .at("topic"));
        }
        // Accept any readable queue too, because producers keep using their cached route for a
        // while after the number of write queues is reduced.
        int queues = settings.queues();
        if (command.queueId() >= queues) {
            return new Refusal(
                    Reason.QUEUE_OUT_OF_RANGE,
                    "topic "
                            + command.topic()
                            + " has "
                            + queues
                            + " queues: there is no queue "
                            + command.queueId());
        }
        return storage.admit(settings, length);
    }

    private int length(List<MessageDraft> messages, WritableTopic topic) {
        long length = 0;
        for (int i = 0; i < messages.size(); i++) {
            length += encoder.countedLength(messages.get(i), topic.nameBytes());
        }
        return (int) Math.min(length, Integer.MAX_VALUE);
    }

    private static Refusal unknown(SendCommand command) {
        return new Refusal(
                Reason.TOPIC_UNKNOWN,
                Text.of(
                                "TOPIC_NOT_ON_BROKER",
                                "topic {0} does not exist on this broker and is not created"
                                        + " automatically",
                                command.topic())
                        .at("topic"));
    }
}
