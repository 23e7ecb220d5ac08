package io.waystation.broker.group.retention;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.internal.call.PolicyCalls.Effect;
import io.waystation.internal.call.PolicyCalls.Preview;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.TopicPolicy;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An operator's commands for single topics: policies and purges, each with its preview.
 * Thread-safe; a replica that is not master refuses all but {@link #list}.
 */
public final class PolicyCommands {
    private final RetentionService.Parts parts;
    private final GroupSettings settings;
    private final Scanners scanners;
    private final RetentionPlanner planner;
    private final Purges purges;
    private final Supplier<RetentionLimits> limits;
    private final CommandDispatcher dispatcher;

    PolicyCommands(
            RetentionService.Parts parts,
            GroupSettings settings,
            Scanners scanners,
            RetentionPlanner planner,
            Purges purges,
            Supplier<RetentionLimits> limits,
            CommandDispatcher dispatcher) {
        this.parts = parts;
        this.settings = settings;
        this.scanners = scanners;
        this.planner = planner;
        this.purges = purges;
        this.limits = limits;
        this.dispatcher = dispatcher;
    }

    /** Returns the committed policies by pattern, including deleted ones. */
    public Map<String, DataSetting> list() {
        return TopicPolicy.byPattern(settings.report().stored());
    }

    /**
     * Returns a topic's limits by name, such as {@code 30d} for {@code age}. Runs on the executor.
     */
    public Map<String, String> limitsOf(String topic, GroupSetup.Retention group) {
        return settings.policies().limitsOf(topic, group);
    }

    /** Returns the age that a topic's policy promises, or 0 if there is none. */
    public long promisedAgeMs(String topic) {
        return settings.policies().retentionOf(topic).promisedAgeMs();
    }

    /**
     * Replies with the effect of {@link #set}, or with the refusal that it would meet.
     *
     * @param unseenReaders returns a topic's connected consumer groups whose progress is unknown
     */
    public void preview(
            List<TopicPolicy> policies,
            Function<TopicSettings, Stream<String>> unseenReaders,
            Reply<Preview> reply) {
        post(
                () -> settings.refusalOf(policies, Long.MAX_VALUE),
                () -> {
                    RetentionLimits now = limits.get();
                    PolicyPreview preview =
                            new PolicyPreview(parts, scanners, now, settings.policies(), policies);
                    if (preview.lacksSizes()) {
                        reply.refused(
                                new Refusal(
                                        Refusal.Reason.BUSY,
                                        "the sizes of the topics are still being measured; retry"
                                                + " later"));
                    } else {
                        reply.done(preview.result(planner.expiredPosition(now), unseenReaders));
                    }
                },
                reply);
    }

    /**
     * Replaces the policies of some patterns in one log entry, so that no topic ever has the limits
     * of only some of them. A policy without limits is deleted. Idempotent.
     *
     * @param version the time of the change in epoch ms
     * @param origin the user who makes it
     */
    public void set(
            List<TopicPolicy> policies, long version, String origin, Completion completion) {
        post(
                () -> settings.refusalOf(policies, version),
                () -> {
                    settings.setPolicies(policies, version, origin);
                    parts.pipeline().completeAfterCommit(completion);
                },
                completion);
    }

    /** Replies with what {@link #purge} would delete now. */
    public void previewPurge(String name, Reply<Effect> reply) {
        post(
                () -> null,
                () -> reply.done(effect(name, planPurge(name, Long.MAX_VALUE, ""))),
                reply);
    }

    /**
     * Deletes a topic's messages before a log position, read or not. Idempotent.
     *
     * @param isPermanent whether to free their space at once, instead of keeping them for an
     *     undelete
     */
    public void purge(
            String name, long position, String user, boolean isPermanent, Reply<Effect> reply) {
        post(
                () -> null,
                () -> {
                    RetentionPlan plan = planPurge(name, position, user);
                    Effect effect = effect(name, plan);
                    TopicSettings topic = parts.state().topic(name);
                    if (topic != null) {
                        purges.write(topic, plan, isPermanent);
                    }
                    parts.pipeline().completeAfterCommit(reply.with(effect));
                },
                reply);
    }

    private RetentionPlan planPurge(String name, long position, String user) {
        TopicSettings topic = parts.state().topic(name);
        Cutoff cutoff = Cutoff.before(Math.min(position, parts.store().appliedPosition()));
        Cutoffs cutoffs =
                new Cutoffs(Cutoff.NONE, topic == null ? Map.of() : Map.of(topic.number(), cutoff));
        return RetentionPlan.ofOperator(scanners.queues().cutOwn(cutoffs), user);
    }

    private Effect effect(String name, RetentionPlan purge) {
        List<String> topics = parts.state().topic(name) == null ? List.of() : List.of(name);
        return PolicyPreview.effect(parts, scanners, topics, purge);
    }

    private void post(
            Supplier<@Nullable Refusal> precondition, Runnable command, Refusable caller) {
        dispatcher.post(
                () -> {
                    Refusal refusal = precondition.get();
                    if (refusal == null) {
                        command.run();
                    } else {
                        caller.refused(refusal);
                    }
                },
                caller);
    }
}
