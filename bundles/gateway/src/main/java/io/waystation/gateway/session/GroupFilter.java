package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.topic.ReceiveRequest;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.header.FilterRule;

import java.util.concurrent.CompletableFuture;

/**
 * Gives a consumer group one filter in all broker groups of a topic, because a receive reaches only
 * some of them. Confined to its connection's thread.
 */
record GroupFilter(MasterLinks links, String group, ReceiveRequest request) {
    /** A broker group that does not respond must not use up the time of the waiting receive. */
    private static final long ADOPTION_STEP_MS = 750;

    /** Sets the filter where there is none. Fails only if a broker group has another one. */
    CompletableFuture<Void> adopt() {
        return tolerantly(FilterRule.KEEP).thenCompose(_ -> tolerantly(FilterRule.ADOPT));
    }

    CompletableFuture<Void> change(long deadlineNs) {
        return CompletableFuture.allOf(
                links.routes().readableGroups(request.topic()).stream()
                        .map(each -> apply(FilterRule.CHANGE, each, deadlineNs))
                        .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<Void> tolerantly(FilterRule rule) {
        long deadlineNs = MasterCall.deadlineNs(ADOPTION_STEP_MS);
        return CompletableFuture.allOf(
                links.routes().readableGroups(request.topic()).stream()
                        .map(each ->
                                apply(rule, each, deadlineNs)
                                        .exceptionally(GroupFilter::unlessConflict))
                        .toArray(CompletableFuture[]::new));
    }

    private static boolean unlessConflict(Throwable thrown) {
        ProtocolException failure = Failures.of(thrown);
        if (failure.reason() == ProtocolException.Reason.FILTER_CONFLICT) {
            throw failure;
        }
        return false;
    }

    private CompletableFuture<Boolean> apply(FilterRule rule, GroupName target, long deadlineNs) {
        return MasterCall.to(links, target, deadlineNs, () -> command(rule, target), _ -> true);
    }

    private RemotingCommand command(FilterRule rule, GroupName target) {
        return MasterLink.request(RequestCode.POP_MESSAGE, target)
                .add("consumerGroup", group)
                .add("topic", request.topic())
                .add("queueId", ReceiveRequest.ANY_QUEUE)
                .add("maxMsgNums", 0)
                .add("invisibleTime", 1)
                .add("pollTime", 0)
                .add("bornTime", System.currentTimeMillis())
                .add("initMode", 0)
                .add("expType", request.filterType().name())
                .add("exp", request.filter())
                .add(FilterRule.FIELD, rule.name());
    }
}
