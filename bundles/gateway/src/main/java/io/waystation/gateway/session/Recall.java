package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.wire.RequestCode;
import io.waystation.wire.message.RecallHandle;

import java.util.concurrent.CompletableFuture;

/**
 * Cancels a scheduled message in all broker groups of its topic, because a retry of its send can
 * have gone to another one. Confined to its connection's thread.
 */
record Recall(MasterLinks links, String topic, long deadlineNs) {
    /** Returns the message's id. */
    CompletableFuture<String> run(RecallHandle handle) {
        GroupName named = Failures.brokerGroup(handle.brokerName());
        CompletableFuture<?>[] copies =
                links.routes().known(topic).keySet().stream()
                        .filter(group -> !group.equals(named))
                        .map(group ->
                                in(group, handle)
                                        .exceptionally(thrown -> requireNoCopy(group, thrown)))
                        .toArray(CompletableFuture[]::new);
        return in(named, handle).thenCombine(CompletableFuture.allOf(copies), (id, _) -> id);
    }

    private CompletableFuture<String> in(GroupName group, RecallHandle handle) {
        return MasterCall.to(
                links,
                group,
                deadlineNs,
                () ->
                        MasterLink.request(RequestCode.RECALL_MESSAGE, group)
                                .add("topic", topic)
                                .add("recallHandle", handle.in(group.value()).encode()),
                response -> response.requiredText("msgId"));
    }

    private static String requireNoCopy(GroupName group, Throwable thrown) {
        ProtocolException failure = Failures.of(thrown);
        if (failure.reason() != Reason.ALREADY_ENDED) {
            throw new ProtocolException(
                    Reason.IN_DOUBT,
                    "a copy of the message may remain in broker group %s: %s"
                            .formatted(group.value(), failure.getMessage()));
        }
        return "";
    }
}
