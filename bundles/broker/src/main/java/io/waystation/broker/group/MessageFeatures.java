package io.waystation.broker.group;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.deadletter.SkipWriter;
import io.waystation.broker.group.jms.JmsLog;
import io.waystation.broker.group.pop.PopReader;
import io.waystation.broker.group.pop.PopService;
import io.waystation.broker.group.produce.MessageEncoder;
import io.waystation.broker.group.produce.SendQueue;
import io.waystation.broker.group.produce.SendWriter;
import io.waystation.broker.group.retention.RetentionService;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.storage.TopicMeter;
import io.waystation.spi.env.SerialExecutor;

import java.util.function.Supplier;

/** Wires the features that store a group's messages and deliver them. */
final class MessageFeatures {
    final TopicMeter meter;
    final StorageGuard storage;
    final SendWriter sends;
    final SendQueue sendQueue;
    final JmsLog jmsLog;
    final PopService pops;
    final SkipWriter skips;

    /** Creates the features. The retention is supplied later, because it needs the meter. */
    MessageFeatures(
            GroupCore core, MetadataFeatures metadata, Supplier<RetentionService> retention) {
        BatchPipeline pipeline = core.pipeline;
        CommandQueue commands = core.commands;
        SerialExecutor executor = core.executor;
        meter =
                new TopicMeter(
                        core.state, core.store, core.pendingState.bytes(), retention, executor);
        StorageGuard.Parts guarded =
                new StorageGuard.Parts(meter, core.disk, core.settings::rules, core.masterAlarms());
        storage = new StorageGuard(core.setup.group(), guarded, executor, core.clock);
        sends =
                new SendWriter(
                        core.overlay,
                        pipeline,
                        metadata.topics,
                        new MessageEncoder(core.setup.storeHost(), core.setup.cluster()),
                        core.environment,
                        () -> core.settings.rules().pending().transactions(),
                        core.disk,
                        storage);
        sendQueue = new SendQueue(executor, commands, sends);
        JmsLog.Conditions conditions =
                new JmsLog.Conditions(
                        core.levels::isAtLevel7, () -> retention.get().purges().isSpaceNeeded());
        jmsLog = new JmsLog(core.store, pipeline, core.disk, sends, commands, conditions);
        PopReader.Context context =
                new PopReader.Context(
                        core.clock,
                        core.environment.random(),
                        commands,
                        metadata.starts,
                        core.listeners.pops()::onPopExpired,
                        core.levels::isAtLevel7);
        pops =
                new PopService(
                        core.state, core.store, core.overlay, pipeline, sends, executor, context);
        SkipWriter.Parts skipped =
                new SkipWriter.Parts(
                        core.state.pops(),
                        pops,
                        core.overlay,
                        metadata.offsets,
                        metadata.resets,
                        sends);
        skips = new SkipWriter(skipped, commands);
    }
}
