package io.waystation.broker.group.retention;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.call.RetentionReport;
import io.waystation.spi.NodeId;

import java.util.Map;

/** An operator's retention commands. Thread-safe; a replica that is not master refuses them. */
public final class RetentionControl {
    private final RetentionService service;
    private final CommandDispatcher dispatcher;

    public RetentionControl(RetentionService service, CommandDispatcher dispatcher) {
        this.service = service;
        this.dispatcher = dispatcher;
    }

    public PolicyCommands policies() {
        return service.policies();
    }

    /**
     * Replies with the state of retention, and a preview of what {@link #release} and {@link
     * #resume} would delete.
     */
    public void status(Reply<RetentionReport> reply) {
        dispatcher.post(() -> reply.done(service.status()), reply);
    }

    /** Replies with the unread messages that new settings of a topic would hide. */
    public void previewTopic(TopicSettings topic, Reply<Unread> reply) {
        dispatcher.post(() -> reply.done(service.hiddenBy(topic)), reply);
    }

    /** Replies with the unread messages that a change of the group's limits would delete now. */
    public void previewLimits(Map<String, String> changes, Reply<Unread> reply) {
        dispatcher.post(() -> reply.done(service.deletedBy(changes)), reply);
    }

    /**
     * Deletes the oldest messages, read or not, until the disk usage is below the alarm threshold.
     *
     * @param positionMax the {@link RetentionReport#releasePosition} that {@link #status} returned.
     *     Nothing after this position is deleted, which makes the command idempotent
     */
    public void release(long positionMax, String user, Completion completion) {
        dispatcher.post(() -> service.release(positionMax, user, completion), completion);
    }

    /**
     * Deletes the log before the given position, as far as trim holds and pending messages allow.
     */
    public void trim(long position, Completion completion) {
        dispatcher.post(() -> service.trim(position, completion), completion);
    }

    /** Runs the retention check now instead of at its next periodic run. */
    public void trimExpired(Completion completion) {
        dispatcher.post(() -> service.trimExpired(completion), completion);
    }

    /** Reports the disks of the slaves without which this master cannot commit. */
    public void reportRequiredDisks(Map<NodeId, DiskUsage> slaves) {
        dispatcher.post(() -> service.requireDisks(slaves), refusal -> {});
    }

    /**
     * Records the operator's confirmation that the wall clock is correct, which resumes age-based
     * retention if it is paused. Idempotent.
     */
    public void resume(Completion completion) {
        dispatcher.post(() -> service.resume(completion), completion);
    }

    /** Records the operator's consent to limits that were lowered without a request. Idempotent. */
    public void confirm(Completion completion) {
        dispatcher.post(() -> service.confirm(completion), completion);
    }

    /**
     * Returns whether the wall clock has jumped and no operator has confirmed the new time yet.
     * Call it on the master's executor.
     */
    public boolean isClockSuspect() {
        service.clockGuard().poll();
        return service.clockGuard().isPaused();
    }

    /** Returns how many unread messages the group has deleted; current only on the master. */
    public long unreadDeleted() {
        return service.unreadDeleted();
    }
}
