package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.PolicyCommands;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.remoting.CallTable;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.call.None;
import io.waystation.internal.call.PolicyCalls;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves the {@link PolicyCalls}. Thread-safe. */
public record PolicyProcessor(PolicyCommands commands, GroupView view, Sessions sessions) {
    public void serve(CallTable calls) {
        calls.serve(
                PolicyCalls.LIST,
                (_, reply) -> reply.done(new PolicyCalls.Stored(commands.list())));
        calls.serve(
                PolicyCalls.PREVIEW,
                (policies, reply) -> commands.preview(policies.all(), this::unseenReaders, reply));
        calls.serve(
                PolicyCalls.REPLACE,
                (change, reply) ->
                        commands.set(
                                change.policies().all(),
                                change.version(),
                                change.user(),
                                reply.with(None.NONE)));
        calls.serve(
                PolicyCalls.PREVIEW_PURGE,
                (name, reply) -> commands.previewPurge(name.topic(), reply));
        calls.serve(
                PolicyCalls.PURGE,
                (purge, reply) ->
                        commands.purge(
                                purge.topic(),
                                purge.position(),
                                purge.user(),
                                purge.isPermanent(),
                                reply));
    }

    /** Returns the connected consumer groups whose progress in a topic the broker does not know. */
    private Stream<String> unseenReaders(TopicSettings topic) {
        return sessions.subscribers(topic.name()).stream()
                .filter(group ->
                        Stream.ofNullable(sessions.consumers(group))
                                        .anyMatch(ConsumerSession::isBroadcasting)
                                || IntStream.range(0, topic.queues())
                                        .allMatch(id -> view.offset(group, topic.queue(id)) < 0));
    }
}
