package io.waystation.broker.group.jms;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.MessageDraft;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.internal.store.EntryReader;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.StateChanges;
import io.waystation.internal.store.StateTable;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Gives the JMS service access to the group's log and state. {@link #post} is thread-safe; the
 * methods that write must be called from a posted task.
 */
public final class JmsLog {

    private final GroupStore store;
    private final BatchPipeline pipeline;
    private final DiskGuard disk;
    private final CommandDispatcher dispatcher;
    private final SendWriter sends;
    private final Conditions conditions;

    /**
     * Messages to export from JMS to the first queue of a RocketMQ topic. The topic is created if
     * it does not exist.
     */
    public record Export(String topic, List<MessageDraft> messages) {}

    /** The facts about the group that decide what JMS may write and keep. */
    public record Conditions(BooleanSupplier isEverySiteAtLevel7, BooleanSupplier isShortOfSpace) {}

    public JmsLog(
            GroupStore store,
            BatchPipeline pipeline,
            DiskGuard disk,
            SendWriter sends,
            CommandDispatcher dispatcher,
            Conditions conditions) {
        this.conditions = conditions;
        this.sends = sends;
        this.store = store;
        this.pipeline = pipeline;
        this.disk = disk;
        this.dispatcher = dispatcher;
    }

    /** Runs a task on the group's executor if this replica is the master, or else refuses it. */
    public void post(Runnable task, Refusable refused) {
        dispatcher.post(task, refused);
    }

    /** Returns the group's state table, which contains only committed changes. */
    public StateTable state() {
        return store.state();
    }

    /** Returns the end of the committed and applied log. */
    public long appliedPosition() {
        return store.appliedPosition();
    }

    /** Returns whether this site and its mirror site, if it has one, are at feature level 7. */
    public boolean isEverySiteAtLevel7() {
        return conditions.isEverySiteAtLevel7.getAsBoolean();
    }

    /** Returns whether the disk or the group's size limit leaves no room for purged messages. */
    public boolean isShortOfSpace() {
        return isDiskFullFor(0) || conditions.isShortOfSpace.getAsBoolean();
    }

    /** Returns the position of the first record that was stored at or after a time. */
    public long positionAt(long timeMs) {
        return store.finder().positionAt(timeMs);
    }

    /** Returns the size of the whole store. */
    public long bytesOnDisk() {
        return store.status().bytesOnDisk();
    }

    /** Returns whether the disk lacks room for new messages of this size. */
    public boolean isDiskFullFor(long bytes) {
        return disk.isFullFor(bytes);
    }

    /**
     * Returns whether the disk lacks space for this many bytes of a link's copies. They let
     * retention continue, so they may use half of the disk's reserve.
     */
    public boolean isReserveFullFor(long bytes) {
        return disk.isFullFor(DiskGuard.Write.DELIVERY, bytes);
    }

    /**
     * Returns the committed JMS payload at a log position, or null if it is damaged. May read from
     * the disk.
     */
    public byte @Nullable [] readPayload(long position) {
        return readPayload(store.finder()::entryAt, position);
    }

    /** Opens a reader for many payloads. */
    public EntryReader openEntries() {
        return store.finder().openEntries();
    }

    /** Reads a payload like {@link #readPayload(long)}, with a reader from {@link #openEntries}. */
    public static byte @Nullable [] readPayload(EntryReader entries, long position) {
        return readPayload(entries, position, EntryCodec::bytes);
    }

    /** Decodes a payload in place, or returns null. The result must not refer to the buffer. */
    public static <T> @Nullable T readPayload(
            EntryReader entries, long position, Function<ByteBuffer, T> decoder) {
        List<T> found = new ArrayList<>(1);
        try {
            entries.entryAt(
                    position, EntryKind.JMS_PAYLOAD, body -> found.add(decoder.apply(body)));
        } catch (WaystationException e) {
            if (e.category() != WaystationException.Category.ERROR) {
                throw e;
            }
        }
        return found.isEmpty() ? null : found.getFirst();
    }

    /**
     * Appends a payload to the log and returns its position. The payload has no effect until a row
     * of the state table refers to that position.
     */
    public long appendPayload(byte[] payload, Completion completion) {
        BatchBuilder batch = pipeline.open(payload.length);
        long position = batch.nextPosition();
        batch.beginEntry(EntryKind.JMS_PAYLOAD, EntryCodec.VERSION, payload.length).put(payload);
        batch.endEntry();
        pipeline.complete(completion);
        return position;
    }

    /**
     * Appends a set of state table changes, which take effect atomically.
     *
     * @param export messages to write in the same record, or null
     * @param isValid returns whether the changes still apply; if not, nothing is appended and the
     *     completion is not called. The check runs after the batch for these changes is opened.
     *     Opening a batch can submit the previous batch for replication, and a failed submission
     *     invalidates any changes that depend on the previous batch
     */
    public void appendChanges(
            StateChanges changes,
            @Nullable Export export,
            BooleanSupplier isValid,
            Completion completion) {
        int length = JmsEntries.lengthMax(changes);
        BatchBuilder batch = pipeline.open(length);
        if (isValid.getAsBoolean()) {
            JmsEntries.write(batch, changes, length);
            if (export != null) {
                sends.deliverAll(batch, export.topic, export.messages);
            }
            pipeline.complete(completion);
        }
    }

    /**
     * Runs the completion once everything appended so far is committed. This may happen before the
     * method returns.
     */
    public void awaitCommit(Completion completion) {
        pipeline.completeAfterCommit(completion);
    }
}
