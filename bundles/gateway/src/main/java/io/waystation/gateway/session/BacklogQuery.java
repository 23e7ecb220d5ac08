package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.topic.Backlog;
import io.waystation.wire.WaystationRequestCode;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Sums a consumer group's backlog over a topic's broker groups. Confined to the connection's
 * thread.
 */
final class BacklogQuery {
    private final MasterLinks links;
    private final String consumerGroup;
    private final String topic;
    private final List<String> unknown = new ArrayList<>();
    private long messages;

    BacklogQuery(MasterLinks links, String consumerGroup, String topic) {
        Failures.checkGroup(consumerGroup);
        this.links = links;
        this.consumerGroup = consumerGroup;
        this.topic = topic;
    }

    CompletableFuture<Backlog> run(long deadlineNs) {
        CompletableFuture<?>[] calls =
                links.routes().describe(topic).stream()
                        .map(queues -> query(new GroupName(queues.brokerGroup()), deadlineNs))
                        .toArray(CompletableFuture[]::new);
        return CompletableFuture.allOf(calls).thenApply(_ -> result());
    }

    private CompletableFuture<?> query(GroupName group, long deadlineNs) {
        return MasterCall.to(
                        links,
                        group,
                        deadlineNs,
                        () ->
                                MasterLink.request(WaystationRequestCode.GET_BACKLOG, group)
                                        .add("consumerGroup", consumerGroup)
                                        .add("topic", topic),
                        response -> messages += response.requiredLong("messages"))
                .exceptionally(thrown -> omit(group, Failures.of(thrown)));
    }

    /** A topic that a send will create has no messages in that group yet. */
    private long omit(GroupName group, ProtocolException failure) {
        switch (failure.reason()) {
            case TOPIC_UNKNOWN -> {}
            case UNAVAILABLE, BUSY, IN_DOUBT -> unknown.add(group.value());
            default -> throw failure;
        }
        return 0;
    }

    private Backlog result() {
        return new Backlog(messages, unknown.stream().sorted().toList());
    }
}
