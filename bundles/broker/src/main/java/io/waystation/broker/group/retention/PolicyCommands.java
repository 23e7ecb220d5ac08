package io.waystation.broker.group.retention;

import static io.waystation.broker.group.retention.RetentionLimits.NO_TRIM;

import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusable;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.Cutoffs.Cutoff;
import io.waystation.broker.group.settings.GroupSettings;
import io.waystation.broker.group.settings.PolicySettings;
import io.waystation.broker.group.settings.TopicRetention;
import io.waystation.spi.settings.data.DataSetting;
import io.waystation.spi.settings.data.TopicPolicy;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An operator's commands for single topics: policies and purges, each with its preview.
 * Thread-safe; a replica that is not master refuses all but {@link #list}.
 */
public final class PolicyCommands {
    private final RetentionService.Parts parts;
    private final GroupSettings settings;
    private final Scanners scanners;
    private final RetentionWriter writer;
    private final Supplier<RetentionLimits> limits;
    private final CommandDispatcher dispatcher;

    /**
     * What a command deletes at once.
     *
     * @param position the end of the log, which bounds the purge that follows a preview
     * @param topics the existing topics that the command names
     * @param untilConsumed those of them whose messages would be deleted once consumed
     */
    public record Effect(
            long position,
            List<String> topics,
            List<String> untilConsumed,
            long messages,
            long bytes,
            Unread unread) {}

    PolicyCommands(
            RetentionService.Parts parts,
            GroupSettings settings,
            Scanners scanners,
            RetentionWriter writer,
            Supplier<RetentionLimits> limits,
            CommandDispatcher dispatcher) {
        this.parts = parts;
        this.settings = settings;
        this.scanners = scanners;
        this.writer = writer;
        this.limits = limits;
        this.dispatcher = dispatcher;
    }

    /** Returns the committed policies by pattern, including deleted ones. */
    public Map<String, DataSetting> list() {
        return TopicPolicy.byPattern(settings.report().stored());
    }

    /** Replies with the effect of {@link #set}, or with the refusal that it would meet. */
    public void preview(TopicPolicy policy, Reply<Effect> reply) {
        post(
                () -> settings.refusalOf(policy, Long.MAX_VALUE),
                () -> preview(policy, matching(policy), reply),
                reply);
    }

    /**
     * Replaces the policy of a pattern; one without limits deletes it. Idempotent.
     *
     * @param change the policy's {@linkplain TopicPolicy#text text}, with its version and origin
     * @throws IllegalArgumentException if the policy is invalid
     */
    public void set(String pattern, DataSetting change, Completion completion) {
        TopicPolicy policy = TopicPolicy.parse(pattern, change.value());
        post(
                () -> settings.refusalOf(policy, change.version()),
                () -> {
                    settings.setPolicy(policy.key(), change);
                    parts.pipeline().completeAfterCommit(completion);
                },
                completion);
    }

    /** Deletes a topic's messages before a log position, read or not. Idempotent. */
    public void purge(String name, long position, boolean isPreview, Reply<Effect> reply) {
        post(
                () -> null,
                () -> {
                    TopicSettings topic = parts.state().topic(name);
                    Cutoff cutoff =
                            Cutoff.before(Math.min(position, parts.store().appliedPosition()));
                    RetentionPlan plan =
                            plan(
                                    new Cutoffs(
                                            Cutoff.NONE,
                                            topic == null
                                                    ? Map.of()
                                                    : Map.of(topic.number(), cutoff)));
                    Effect effect =
                            effect(plan, topic == null ? List.of() : List.of(name), List.of());
                    if (isPreview) {
                        reply.done(effect);
                    } else {
                        writer.write(plan);
                        parts.pipeline().completeAfterCommit(reply.with(effect));
                    }
                },
                reply);
    }

    private void preview(TopicPolicy policy, List<TopicSettings> topics, Reply<Effect> reply) {
        if (policy.bytes() != null && !topics.stream().allMatch(scanners.cutoffs()::isMeasured)) {
            reply.refused(
                    new Refusal(
                            Refusal.Reason.BUSY,
                            "the sizes of the topics are still being measured; retry later"));
            return;
        }
        RetentionLimits now = limits.get();
        PolicySettings next = settings.policies().with(policy);
        Cutoffs added =
                scanners.cutoffs()
                        .of(now, next, Long.MAX_VALUE)
                        .exceeding(scanners.cutoffs().of(now, settings.policies(), Long.MAX_VALUE));
        List<String> names = topics.stream().map(TopicSettings::name).toList();
        List<String> untilConsumed =
                names.stream()
                        .filter(
                                topic ->
                                        next.retentionOf(topic).consumedAgeMs()
                                                != TopicRetention.UNLIMITED)
                        .toList();
        reply.done(effect(plan(added), names, untilConsumed));
    }

    private List<TopicSettings> matching(TopicPolicy policy) {
        return parts.state().topics().stream()
                .filter(topic -> TopicPolicies.matches(policy.pattern(), topic.name()))
                .toList();
    }

    private RetentionPlan plan(Cutoffs cutoffs) {
        return new RetentionPlan(
                NO_TRIM,
                scanners.queues().cutOwn(cutoffs),
                0,
                RetentionPlan.Causes.OPERATOR,
                null,
                false);
    }

    private Effect effect(RetentionPlan plan, List<String> topics, List<String> untilConsumed) {
        return new Effect(
                parts.store().appliedPosition(),
                topics,
                untilConsumed,
                plan.cuts().messages,
                plan.cuts().bytes,
                scanners.unread().deletedBy(plan, _ -> true));
    }

    private void post(
            Supplier<@Nullable Refusal> precondition, Runnable command, Refusable caller) {
        dispatcher.post(
                () -> {
                    Refusal refusal =
                            parts.reclaims().getAsBoolean()
                                    ? precondition.get()
                                    : new Refusal(
                                            Refusal.Reason.INVALID,
                                            "topic policies and purges require feature level 4;"
                                                    + " upgrade and finalize every site");
                    if (refusal == null) {
                        command.run();
                    } else {
                        caller.refused(refusal);
                    }
                },
                caller);
    }
}
