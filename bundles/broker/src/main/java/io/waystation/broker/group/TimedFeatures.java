package io.waystation.broker.group;

import io.waystation.broker.group.metadata.RemovalLog;
import io.waystation.broker.group.pending.OpenTransactions;
import io.waystation.broker.group.pending.PendingWriter;
import io.waystation.broker.group.pending.ScheduledMessages;
import io.waystation.broker.group.retention.Purges;
import io.waystation.broker.group.retention.RetentionService;
import io.waystation.broker.group.retention.TrimHold;
import io.waystation.broker.group.undelete.DeletionHold;
import io.waystation.broker.group.undelete.UndeleteService;

import java.util.EnumSet;
import java.util.OptionalLong;

/**
 * Wires the features that act when time has passed, and so share the clock guard: retention,
 * scheduled and half messages, and the period in which a deletion can be undone.
 */
final class TimedFeatures {
    final RemovalLog removals;
    final RetentionService retention;
    final PendingWriter pending;
    final OpenTransactions transactions;
    final UndeleteService undelete;
    final ScheduledMessages scheduled;

    private final GroupCore core;
    private final MetadataFeatures metadata;
    private final MessageFeatures messages;

    TimedFeatures(GroupCore core, MetadataFeatures metadata, MessageFeatures messages) {
        this.core = core;
        this.metadata = metadata;
        this.messages = messages;
        removals = new RemovalLog(core.store, core.pipeline, this::trustedWallMs, core.commands);
        retention = newRetention();
        pending = newPending();
        transactions = newTransactions();
        undelete = newUndelete();
        scheduled = newScheduled();
        retention
                .holds()
                .put(
                        "deleted topics and consumer groups",
                        new DeletionHold(core.view, core.settings::retention),
                        EnumSet.of(TrimHold.Step.EXPIRE, TrimHold.Step.TRIM));
    }

    private OptionalLong trustedWallMs() {
        return retention.clockGuard().trustedWallMs();
    }

    private RetentionService newRetention() {
        RetentionService.Parts parts =
                new RetentionService.Parts(
                        core.state,
                        core.view,
                        core.pendingState,
                        core.store,
                        core.pipeline,
                        removals,
                        core.disk,
                        messages.meter::currentBytes,
                        core.listeners.topics()::broadcastTopics,
                        core.listeners.retention(),
                        new Purges.Undo(metadata.deletions, core.overlay, core.levels::isAtLevel7));
        return new RetentionService(
                parts,
                core.setup,
                core.settings,
                core.lifecycle.alarms(),
                core.environment,
                core.commands);
    }

    private PendingWriter newPending() {
        PendingWriter.Parts parts =
                new PendingWriter.Parts(
                        core.pendingState,
                        core.overlay,
                        core.pipeline,
                        messages.sends,
                        metadata.topics,
                        removals,
                        core.listeners.pending());
        return new PendingWriter(
                parts,
                () -> core.settings.rules().pending().transactions(),
                retention.clockGuard(),
                core.executor,
                core.clock,
                core.commands);
    }

    private OpenTransactions newTransactions() {
        OpenTransactions.Parts parts =
                new OpenTransactions.Parts(
                        core.view,
                        core.overlay,
                        messages.sendQueue,
                        metadata.deadLetters,
                        core.masterAlarms(),
                        core.commands);
        return new OpenTransactions(
                core.pendingState,
                pending,
                () -> core.settings.rules().pending().transactions(),
                core.clock,
                parts);
    }

    private UndeleteService newUndelete() {
        UndeleteService.Parts parts =
                new UndeleteService.Parts(
                        core.view,
                        core.overlay,
                        core.pipeline,
                        metadata.deletions,
                        metadata.topics,
                        messages.sends,
                        metadata.resets,
                        messages.pops,
                        core.listeners.topics(),
                        retention::recordRest,
                        retention.purges());
        return new UndeleteService(parts, core.clock, retention.clockGuard(), core.commands);
    }

    private ScheduledMessages newScheduled() {
        ScheduledMessages.Parts parts =
                new ScheduledMessages.Parts(
                        core.pendingState,
                        core.view,
                        core.overlay,
                        core.pipeline,
                        removals,
                        retention::discarded);
        return new ScheduledMessages(parts, core.executor, core.commands);
    }
}
