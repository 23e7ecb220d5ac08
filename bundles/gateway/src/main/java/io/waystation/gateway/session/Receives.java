package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.topic.GroupPolicy;
import io.waystation.spi.protocol.topic.GroupStart;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.spi.protocol.topic.Received;
import io.waystation.spi.protocol.topic.TopicDelivery;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.body.SubscriptionData;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.header.FilterRule;
import io.waystation.wire.header.RouteRequestHeader;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** A session's POP requests, and the policies of its consumer groups. Confined to its thread. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Receives {
    private static final long INVISIBLE_MS_MAX = TimeUnit.HOURS.toMillis(12);
    private static final long WAIT_MS_MAX = 60_000;

    /**
     * The time that a master has to respond after the wait. It looks at its polls once a second.
     */
    private static final long GRACE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long POLICY_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long RELEASE_TIMEOUT_MS = 5_000;
    private static final long CREATION_POLL_MS = 100;
    private static final int POLICIES_MAX = 1_024;
    private static final int FROM_EARLIEST = 0;
    private static final int FROM_LATEST = 1;
    private static final GroupStart EARLIEST = new GroupStart.At(0);

    private final NodeView node;
    private final MasterLinks links;
    private final Renewals renewals;
    private final Holder holder;
    private final Map<String, KnownPolicy> policies = new HashMap<>();
    private final Set<Receive> waiting = new HashSet<>();
    private boolean isDraining;

    private record KnownPolicy(GroupPolicy policy, long readNs) {}

    Receives(NodeView node, MasterLinks links, Renewals renewals, Holder holder) {
        this.node = node;
        this.links = links;
        this.renewals = renewals;
        this.holder = holder;
    }

    static void checkInvisibleTime(long invisibleMs, long min) {
        if (invisibleMs < min || invisibleMs > INVISIBLE_MS_MAX) {
            throw Failures.invalid(
                    "the invisible time must be between " + min + " ms and 12 hours");
        }
    }

    CompletableFuture<GroupPolicy> policy(String group, String topic, long deadlineNs) {
        Failures.checkGroup(group);
        Failures.checkTopic(topic);
        KnownPolicy known = policies.get(group);
        if (known != null && System.nanoTime() - known.readNs < POLICY_NS) {
            return CompletableFuture.completedFuture(known.policy);
        }
        // With a JSON header, the master creates a missing group if its settings allow that.
        Supplier<RemotingCommand> request =
                () ->
                        RemotingCommand.request(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG)
                                .add("group", group);
        return MasterCall.repeat(
                links,
                deadlineNs,
                () ->
                        MasterCall.succeeded(
                                links.to(links.routes().anyGroup(topic)).call(request, deadlineNs),
                                response ->
                                        remember(
                                                group,
                                                SubscriptionGroupConfig.decode(
                                                        response.bodyBytes()))));
    }

    private GroupPolicy remember(String group, SubscriptionGroupConfig config) {
        int attemptsMax = Math.clamp(config.retryMaxTimes() + 1L, 1, Integer.MAX_VALUE);
        List<Long> delaysMs =
                config.retryDelaysMs().isEmpty() ? node.retryDelaysMs() : config.retryDelaysMs();
        // A client cannot return a message for longer, and would repeat that call forever.
        GroupPolicy policy =
                new GroupPolicy(
                        config.consumeMessageOrderly(),
                        attemptsMax,
                        delaysMs.stream().map(ms -> Math.min(ms, INVISIBLE_MS_MAX)).toList());
        if (policies.size() >= POLICIES_MAX) {
            policies.clear();
        }
        policies.put(group, new KnownPolicy(policy, System.nanoTime()));
        return policy;
    }

    CompletableFuture<Received> receive(
            String group, ReceiveRequest request, GroupStart start, boolean keepsFilter) {
        if (request.invisibleMs() != ReceiveRequest.RENEWED) {
            checkInvisibleTime(request.invisibleMs(), 1);
        }
        if (isDraining) {
            return CompletableFuture.completedFuture(new Received(List.of(), 0));
        }
        Receive receive = new Receive(group, request, start, keepsFilter);
        CompletableFuture<GroupPolicy> policy = policy(group, request.topic(), receive.deadlineNs);
        waiting.add(receive);
        policy.thenCompose(receive::poll).whenComplete(receive::finish);
        return receive.result.thenApply(deliveries -> new Received(deliveries, receive.skipped));
    }

    CompletableFuture<?> release(OpenDelivery delivery) {
        return delivery.renew(links, 0, false, MasterCall.deadlineNs(RELEASE_TIMEOUT_MS));
    }

    void drain() {
        isDraining = true;
        List.copyOf(waiting).forEach(receive -> receive.result.complete(List.of()));
    }

    private final class Receive {
        final CompletableFuture<List<TopicDelivery>> result = new CompletableFuture<>();
        final long deadlineNs;
        private final String group;
        private final ReceiveRequest request;
        private final GroupName brokerGroup;
        private final Renewals.Attempt attempt;
        private final long waitEndNs;
        private @Nullable MasterLink link;
        private long responseId;
        private final GroupStart start;
        private final boolean keepsFilter;
        private long skipped;

        Receive(String group, ReceiveRequest request, GroupStart start, boolean keepsFilter) {
            this.start = start;
            this.keepsFilter = keepsFilter;
            this.group = group;
            this.request = request;
            brokerGroup = Failures.brokerGroup(request.brokerGroup());
            attempt =
                    new Renewals.Attempt(
                            group,
                            request.topic(),
                            brokerGroup,
                            request.queueId(),
                            request.attemptId());
            waitEndNs =
                    System.nanoTime()
                            + TimeUnit.MILLISECONDS.toNanos(
                                    Math.clamp(request.waitMs(), 0, WAIT_MS_MAX));
            deadlineNs = waitEndNs + GRACE_NS;
        }

        CompletableFuture<List<TopicDelivery>> poll(GroupPolicy policy) {
            SubscriptionData subscription = links.membership().subscribe(group, request);
            List<OpenDelivery> lost = renewals.removeLost(attempt);
            // A master repeats an ordered response itself. If it is new and cannot, the lease ends.
            if (!policy.isOrdered()) {
                lost.forEach(Receives.this::release);
            }
            return MasterCall.repeat(links, deadlineNs, () -> pop(policy, subscription));
        }

        private CompletableFuture<List<TopicDelivery>> pop(
                GroupPolicy policy, SubscriptionData subscription) {
            if (result.isDone()) {
                return result;
            }
            if (links.routes().isAwaitingCreation(request.topic(), brokerGroup)) {
                if (waitEndNs - System.nanoTime()
                        < TimeUnit.MILLISECONDS.toNanos(CREATION_POLL_MS)) {
                    return CompletableFuture.completedFuture(List.of());
                }
                throw new ProtocolException(
                        Reason.UNAVAILABLE, "topic " + request.topic() + " has had no message yet");
            }
            link = links.to(brokerGroup);
            return link.call(() -> command(policy, subscription), deadlineNs)
                    .thenCompose(response -> read(response, subscription));
        }

        private CompletableFuture<List<TopicDelivery>> read(
                RemotingCommand response, SubscriptionData subscription) {
            try {
                skipped += response.optionalLong(WaystationRequestCode.FILTERED_FIELD, 0);
                return switch (response.code()) {
                    case ResponseCode.SUCCESS ->
                            CompletableFuture.completedFuture(deliveries(response, subscription));
                    case ResponseCode.POLLING_TIMEOUT ->
                            CompletableFuture.completedFuture(List.of());
                    case ResponseCode.SUBSCRIPTION_NOT_EXIST -> adoptFilter();
                    default -> throw Failures.of(response);
                };
            } finally {
                response.release();
            }
        }

        /** Always fails, and unless the filter is refused, in a way that repeats the request. */
        private CompletableFuture<List<TopicDelivery>> adoptFilter() {
            ProtocolException repeat =
                    new ProtocolException(Reason.UNAVAILABLE, "the filter is still being stored");
            return new GroupFilter(links, group, request)
                    .adopt()
                    .thenCompose(_ -> CompletableFuture.failedFuture(repeat));
        }

        private RemotingCommand command(GroupPolicy policy, SubscriptionData subscription) {
            RemotingCommand pop =
                    MasterLink.request(RequestCode.POP_MESSAGE, brokerGroup)
                            .add("consumerGroup", group)
                            .add("topic", request.topic())
                            .add("queueId", request.queueId())
                            .add("maxMsgNums", request.messagesMax())
                            .add(
                                    "invisibleTime",
                                    isRenewed() ? Renewals.LEASE_MS : request.invisibleMs())
                            .add(
                                    "pollTime",
                                    Math.max(
                                            0,
                                            TimeUnit.NANOSECONDS.toMillis(
                                                    waitEndNs - System.nanoTime())))
                            .add("bornTime", System.currentTimeMillis())
                            .add("initMode", start.equals(EARLIEST) ? FROM_EARLIEST : FROM_LATEST)
                            .add("expType", subscription.expressionType())
                            .add("exp", subscription.expression())
                            .add("order", policy.isOrdered())
                            .add("attemptId", request.attemptId())
                            .add(RouteRequestHeader.ZONE_NAME, links.routes().zone());
            switch (start) {
                case GroupStart.Usual _ -> {}
                case GroupStart.Creation _ ->
                        pop.add(
                                WaystationRequestCode.START_FIELD,
                                WaystationRequestCode.START_AT_CREATION);
                case GroupStart.At at ->
                        pop.add(WaystationRequestCode.START_FIELD, Math.max(0, at.timeMs()));
            }
            if (keepsFilter) {
                pop.add(FilterRule.FIELD, FilterRule.KEEP.name());
            }
            if (isRenewed()) {
                responseId = holder.mark(pop, attempt, policy.isOrdered());
            }
            return pop;
        }

        private boolean isRenewed() {
            return request.invisibleMs() == ReceiveRequest.RENEWED;
        }

        private List<TopicDelivery> deliveries(
                RemotingCommand response, SubscriptionData subscription) {
            List<TopicDelivery> wanted = new ArrayList<>();
            for (TopicDelivery delivery :
                    PopResponses.decode(response, request.topic(), brokerGroup)) {
                if (isHashCollision(delivery, subscription)) {
                    skipped++;
                    open(delivery).acknowledge(links, MasterCall.deadlineNs(RELEASE_TIMEOUT_MS));
                } else {
                    wanted.add(delivery);
                }
            }
            return wanted;
        }

        /**
         * Masters compare only the hashes of tags. A redelivery has matched some member's filter.
         */
        private static boolean isHashCollision(
                TopicDelivery delivery, SubscriptionData subscription) {
            String tag = delivery.message().tag();
            return delivery.attempt() == 1
                    && subscription.tagHashes().contains(tag.hashCode())
                    && !subscription.tags().contains(tag);
        }

        private OpenDelivery open(TopicDelivery delivery) {
            return new OpenDelivery(group, request.topic(), Receipt.decode(delivery.receipt()));
        }

        void finish(List<TopicDelivery> deliveries, @Nullable Throwable thrown) {
            waiting.remove(this);
            if (thrown != null) {
                ProtocolException failure = Failures.of(thrown);
                if (failure.reason() == Reason.FORBIDDEN
                        || failure.reason() == Reason.FILTER_INVALID
                        || failure.reason() == Reason.FILTER_CONFLICT) {
                    links.membership().unsubscribe(group, request.topic());
                }
                result.completeExceptionally(failure);
            } else if (result.isDone()) {
                deliveries.forEach(delivery -> release(open(delivery)));
            } else {
                if (isRenewed() && !deliveries.isEmpty()) {
                    List<OpenDelivery> open = deliveries.stream().map(this::open).toList();
                    renewals.add(attempt, open);
                    holder.sent(responseId, attempt, open);
                }
                result.complete(deliveries);
                if (link != null) {
                    link.throttle();
                }
            }
        }
    }
}
