package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.retention.PolicyCommands;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.storage.TopicUse;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.Responder;
import io.waystation.broker.stats.RefusedSends;
import io.waystation.internal.access.SystemGroups;
import io.waystation.internal.call.TopicCalls;
import io.waystation.internal.call.TopicCalls.Lag;
import io.waystation.internal.call.TopicState;
import io.waystation.internal.call.TopicSummary;
import io.waystation.internal.call.TopicSummary.Cause;
import io.waystation.internal.call.TopicSummary.Limit;
import io.waystation.internal.call.TopicSummary.Sender;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.status.Holding;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.net.RemotingChannel;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** Serves the {@link TopicCalls}. Thread-safe. */
public record TopicSummaryProcessor(
        BrokerContext context,
        StorageGuard storage,
        PolicyCommands policies,
        BacklogProcessor backlogs) {
    public void serve(CallTable calls) {
        calls.serve(
                TopicCalls.SUMMARY,
                (name, reply) ->
                        storage.use(name.topic(), reply.from(use -> figures(name.topic(), use))));
        calls.serve(TopicCalls.STATES, (_, reply) -> storage.topics(onReader(reply, this::states)));
        calls.serve(
                TopicCalls.AUTOMATIC,
                (_, reply) ->
                        reply.done(
                                new TopicCalls.TopicNames(
                                        List.copyOf(context.routes().automaticTopics().keySet()))));
        calls.serve(
                TopicCalls.STORAGE,
                (query, reply) ->
                        storage.status(
                                query.namePart(),
                                query.limit(),
                                onReader(reply, status -> status)));
    }

    /** Handles {@link WaystationRequestCode#COUNT_UNIMPORTED}. */
    public void countUnimported(RemotingChannel channel, RemotingCommand request) {
        storage.use(
                request.requiredText("topic"),
                new Reply<>() {
                    @Override
                    public void done(TopicUse use) {
                        channel.respond(
                                request.response(ResponseCode.SUCCESS)
                                        .add("messages", use.unimported()));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    /** Keeps the work for a large response off the group's executor. */
    private static <S, R extends Record> Reply<S> onReader(
            Responder<R> reply, Function<S, R> conversion) {
        return reply.after(result -> reply.read(() -> reply.done(conversion.apply(result))));
    }

    private TopicCalls.States states(List<Holding> holdings) {
        Map<String, TopicState> states = new HashMap<>();
        for (Holding each : holdings) {
            long refusedAtMs = context.traffic().refusedSends().of(each.name()).lastAtMs();
            states.put(
                    each.name(),
                    new TopicState(
                            each.bytes(), 0, each.isMeasured(), each.isRefused(), refusedAtMs));
        }
        List<Lag> lags =
                context.view().groupsWithOffsets().stream()
                        .filter(group -> !SystemGroups.contains(group))
                        .flatMap(this::lags)
                        .filter(lag -> lag.messages() > 0)
                        .toList();
        return new TopicCalls.States(states, lags);
    }

    private Stream<Lag> lags(String group) {
        return backlogs.topicsOf(group).stream()
                .map(topic -> new Lag(topic, group, backlogs.backlog(group, topic)));
    }

    private TopicCalls.Figures figures(String topic, TopicUse use) {
        return new TopicCalls.Figures(
                summary(topic, use),
                use.unimported(),
                use.holding() == null ? 0 : policies.promisedAgeMs(topic),
                Names.isRetry(topic)
                        ? context.traffic().skippedBy(Names.groupOfRetryTopic(topic))
                        : 0);
    }

    private TopicSummary summary(String topic, TopicUse use) {
        Holding holding = use.holding();
        RefusedSends.Tally refused = context.traffic().refusedSends().of(topic);
        return new TopicSummary(
                holding == null ? 0 : holding.bytes(),
                use.pending().scheduled(),
                use.pending().half(),
                holding == null ? use.isCounted() : holding.isMeasured(),
                holding == null || !holding.isRefused() ? List.of() : List.of(refusal(holding)),
                holding == null ? List.of() : limits(topic, use.rules()),
                holding == null ? List.of() : senders(topic),
                List.of(),
                context.traffic().repeatsOf(topic),
                new TopicSummary.RefusedSends(
                        refused.sends(), refused.lastAtMs(), refused.lastReason()));
    }

    private TopicSummary.Refusal refusal(Holding holding) {
        long quota = holding.quotaBytes();
        Cause cause = quota > 0 && holding.bytes() >= quota ? Cause.QUOTA : Cause.DISK;
        return new TopicSummary.Refusal(context.group(), cause, holding.bytes(), quota);
    }

    private List<Limit> limits(String topic, DataRules rules) {
        List<Limit> limits = new ArrayList<>();
        policies.limitsOf(topic, rules.retention())
                .forEach((name, value) ->
                        limits.add(
                                new Limit(
                                        name,
                                        value,
                                        origin(rules.policies(), topic, name),
                                        List.of(context.group()))));
        return limits;
    }

    private List<Sender> senders(String topic) {
        List<Sender> senders = new ArrayList<>();
        context.traffic()
                .senders()
                .of(topic)
                .forEach((sender, lastMs) ->
                        senders.add(
                                new Sender(
                                        sender.group(),
                                        sender.address().getHostAddress(),
                                        lastMs)));
        return senders;
    }

    /** A policy that keeps messages until they are consumed also lifts the group's limits. */
    private static String origin(TopicPolicies all, String topic, String limit) {
        return (limit.equals("quota") ? all.quotaOf(topic) : all.retentionOf(topic))
                .filter(policy ->
                        policy.fields().containsKey(limit) || policy.consumedAgeMs() != null)
                .map(TopicPolicy::pattern)
                .orElse("");
    }
}
