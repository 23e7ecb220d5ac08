package io.waystation.broker.group;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.deadletter.DeadLetterLog;
import io.waystation.broker.group.metadata.DeletionLog;
import io.waystation.broker.group.metadata.LockWriter;
import io.waystation.broker.group.metadata.Newcomers;
import io.waystation.broker.group.metadata.OffsetWriter;
import io.waystation.broker.group.metadata.RedeliveryLog;
import io.waystation.broker.group.metadata.ResetLog;
import io.waystation.broker.group.metadata.StateLimits;
import io.waystation.broker.group.metadata.TopicWriter;
import io.waystation.broker.group.readers.ReaderSync;
import io.waystation.broker.group.readers.StartOffsets;
import io.waystation.broker.group.state.Overlay;

/** Wires the features that keep a group's topics, offsets, readers and locks. */
final class MetadataFeatures {
    final StateLimits limits;
    final OffsetWriter offsets;
    final ReaderSync readers;
    final StartOffsets starts;
    final ResetLog resets;
    final RedeliveryLog redeliveries;
    final DeadLetterLog deadLetters;
    final DeletionLog deletions;
    final TopicWriter topics;
    final LockWriter locks;

    MetadataFeatures(GroupCore core) {
        BatchPipeline pipeline = core.pipeline;
        CommandQueue commands = core.commands;
        Overlay overlay = core.overlay;
        limits = new StateLimits(core.state, core.masterAlarms());
        offsets =
                new OffsetWriter(
                        overlay,
                        pipeline,
                        core.batchedOffsets,
                        limits,
                        new Newcomers(core.clock),
                        core.executor,
                        commands);
        ReaderSync.Parts readerParts =
                new ReaderSync.Parts(
                        core.state, core.view, offsets, pipeline, core.lifecycle.alarms());
        readers = new ReaderSync(core.setup.group(), readerParts, core.clock, commands);
        starts = new StartOffsets(core.view, offsets, readers, commands);
        resets = new ResetLog(core.store, pipeline, offsets, commands);
        redeliveries = new RedeliveryLog(core.store, pipeline, commands);
        deadLetters = new DeadLetterLog(core.store, overlay, pipeline, offsets, commands);
        deletions = new DeletionLog(core.view, overlay, pipeline, core.clock);
        TopicWriter.Context context =
                new TopicWriter.Context(
                        () -> core.settings.rules().topics(),
                        core.listeners.topics()::mayCreateTopic,
                        core.clock::wallMs,
                        commands);
        topics = new TopicWriter(overlay, pipeline, offsets, limits, deletions, context);
        locks = new LockWriter(core.state, overlay, pipeline, core.clock, commands);
    }
}
