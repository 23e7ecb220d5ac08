package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.retention.PolicyCommands;
import io.waystation.broker.group.storage.StorageGuard;
import io.waystation.broker.group.storage.TopicUse;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.stats.RefusedSends;
import io.waystation.broker.stats.Senders;
import io.waystation.broker.stats.Traffic;
import io.waystation.internal.access.SystemGroups;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.status.Holding;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Handles the actions of {@link RetentionProcessor} that summarize topics. Thread-safe. */
public record TopicSummaryProcessor(
        StorageGuard storage,
        PolicyCommands policies,
        Traffic traffic,
        BacklogProcessor backlogs,
        BrokerContext context) {
    /**
     * Responds with the topic's sizes. A row {@code limit.NAME} has the value, and the pattern of
     * the policy that sets it. A row {@code sender.N} has a time, an address and a producer group.
     * A retry topic's row {@code skipped} counts what the filters of its consumer group have
     * rejected.
     */
    void summarize(RemotingChannel channel, RemotingCommand request) {
        String topic = request.requiredText("topic");
        storage.use(
                topic,
                new Reply<>() {
                    @Override
                    public void done(TopicUse use) {
                        channel.respond(
                                request.response(ResponseCode.SUCCESS)
                                        .withBody(TextTable.encode(table(topic, use))));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    /**
     * Responds with a row for each topic: its bytes, whether they are complete, whether it refuses
     * sends, and the time of its last refusal. A row {@code TOPIC GROUP} has a consumer group's
     * lag, unless that is 0.
     */
    void summarizeAll(RemotingChannel channel, RemotingCommand request) {
        storage.topics(
                new Reply<>() {
                    @Override
                    public void done(List<Holding> holdings) {
                        context.read(
                                channel,
                                request,
                                () ->
                                        channel.respond(
                                                request.response(ResponseCode.SUCCESS)
                                                        .withBody(
                                                                TextTable.encode(
                                                                        table(holdings)))));
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        channel.respond(Refusals.response(request, refusal));
                    }
                });
    }

    private Map<String, String> table(List<Holding> holdings) {
        Map<String, String> table = new HashMap<>();
        for (Holding each : holdings) {
            table.put(
                    each.name(),
                    each.bytes()
                            + " "
                            + each.isMeasured()
                            + " "
                            + each.isRefused()
                            + " "
                            + traffic.refusedSends().of(each.name()).lastAtMs());
        }
        for (String group : context.view().groupsWithOffsets()) {
            for (String topic :
                    SystemGroups.contains(group) ? Set.<String>of() : backlogs.topicsOf(group)) {
                long lag = backlogs.backlog(group, topic);
                if (lag > 0) {
                    table.put(topic + " " + group, Long.toString(lag));
                }
            }
        }
        return table;
    }

    private Map<String, String> table(String topic, TopicUse use) {
        Map<String, String> table = new LinkedHashMap<>();
        Holding holding = use.holding();
        table.put("scheduled", Long.toString(use.pending().scheduled()));
        RefusedSends.Tally refused = traffic.refusedSends().of(topic);
        table.put(
                "refused", refused.sends() + " " + refused.lastAtMs() + " " + refused.lastReason());
        table.put("repeats", Long.toString(traffic.repeatsOf(topic)));
        if (Names.isRetry(topic)) {
            table.put("skipped", Long.toString(traffic.skippedBy(Names.groupOfRetryTopic(topic))));
        }
        table.put("half", Long.toString(use.pending().half()));
        table.put(
                "isCounted",
                Boolean.toString(holding == null ? use.isCounted() : holding.isMeasured()));
        if (holding == null) {
            return table;
        }
        table.put("promisedAgeMs", Long.toString(policies.promisedAgeMs(topic)));
        table.put("unimported", Long.toString(use.unimported()));
        table.put("bytes", Long.toString(holding.bytes()));
        table.put("quotaBytes", Long.toString(holding.quotaBytes()));
        table.put("isRefused", Boolean.toString(holding.isRefused()));
        for (String limit : policies.limitsOf(topic, use.rules().retention()).split(" ", -1)) {
            String[] parts = limit.split("=", 2);
            table.put(
                    "limit." + parts[0],
                    parts[1] + " " + origin(use.rules().policies(), topic, parts[0]));
        }
        int index = 0;
        for (Map.Entry<Senders.Sender, Long> each : traffic.senders().of(topic).entrySet()) {
            Senders.Sender sender = each.getKey();
            table.put(
                    "sender." + index++,
                    each.getValue()
                            + " "
                            + sender.address().getHostAddress()
                            + " "
                            + sender.group());
        }
        return table;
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
