package io.waystation.broker.remoting.admin;

import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.retention.PolicyCommands;
import io.waystation.broker.group.retention.PolicyCommands.Effect;
import io.waystation.broker.group.retention.Unread;
import io.waystation.broker.group.state.GroupView;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.ConsumerSession;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.net.RemotingChannel;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Handles the actions of {@link RetentionProcessor} that concern single topics. Thread-safe. */
record PolicyProcessor(PolicyCommands commands, GroupView view, Sessions sessions) {
    /**
     * The end of the year 9999. A version is a time, and a later change must be able to exceed it.
     */
    private static final long VERSION_MAX = 253_402_300_800_000L;

    /** Responds with {@code text|version|requested|origin} by pattern. */
    void list(RemotingChannel channel, RemotingCommand request) {
        Map<String, String> table = new TreeMap<>();
        commands.list().forEach((pattern, setting) -> table.put(pattern, setting.format()));
        channel.respond(request.response(ResponseCode.SUCCESS).withBody(TextTable.encode(table)));
    }

    void preview(RemotingChannel channel, RemotingCommand request) {
        commands.preview(policies(request), responder(channel, request));
    }

    void set(RemotingChannel channel, RemotingCommand request) {
        List<TopicPolicy> policies = policies(request);
        long version = request.requiredLong("version");
        String origin = RetentionProcessor.checkOrigin(request.requiredText("origin"));
        if (version <= 0 || version > VERSION_MAX) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, "the version must be a time");
        }

        Effect none =
                new Effect(0, List.of(), List.of(), 0, 0, Unread.NONE, PolicyCommands.Details.NONE);
        commands.set(policies, version, origin, responder(channel, request).with(none));
    }

    void previewPurge(RemotingChannel channel, RemotingCommand request) {
        commands.previewPurge(request.requiredText("topic"), responder(channel, request));
    }

    void purge(RemotingChannel channel, RemotingCommand request) {
        commands.purge(
                request.requiredText("topic"),
                request.requiredLong("position"),
                RetentionProcessor.origin(request),
                responder(channel, request));
    }

    /** Several policies are the lines of one field, each a pattern, a space and its limits. */
    private static List<TopicPolicy> policies(RemotingCommand request) {
        try {
            if (!request.has("policies")) {
                return List.of(
                        TopicPolicy.parse(
                                request.requiredText("topic"), request.optionalText("policy", "")));
            }
            List<String> lines = request.requiredText("policies").lines().toList();
            if (lines.size() > TopicPolicy.COUNT_MAX) {
                throw new IllegalArgumentException(
                        "there can be " + TopicPolicy.COUNT_MAX + " policies");
            }
            return lines.stream()
                    .map(line -> line.split(" ", 2))
                    .map(parts -> TopicPolicy.parse(parts[0], parts.length < 2 ? "" : parts[1]))
                    .toList();
        } catch (IllegalArgumentException e) {
            throw new WireException(ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
        }
    }

    private Reply<Effect> responder(RemotingChannel channel, RemotingCommand request) {
        return new Reply<>() {
            @Override
            public void done(Effect effect) {
                channel.respond(
                        request.response(ResponseCode.SUCCESS)
                                .withBody(TextTable.encode(table(effect))));
            }

            @Override
            public void refused(Refusal refusal) {
                channel.respond(Refusals.response(request, refusal));
            }
        };
    }

    /** A change of limits is a row of the limits before, those after and the topics. */
    private Map<String, String> table(Effect effect) {
        Map<String, String> table = new TreeMap<>(deletions(effect));
        table.put("deletedIn", String.join(" ", effect.details().deletedIn()));
        table.put("refused", String.join(" ", effect.details().refused()));
        List<PolicyCommands.LimitChange> changes = effect.details().limits();
        for (int i = 0; i < changes.size(); i++) {
            PolicyCommands.LimitChange each = changes.get(i);
            table.put(
                    "limits." + i,
                    String.join(
                            "\t", each.before(), each.after(), String.join(" ", each.topics())));
        }
        return table;
    }

    private Map<String, String> deletions(Effect effect) {
        return Map.of(
                "position", Long.toString(effect.position()),
                "topics", String.join(" ", effect.topics()),
                "messages", Long.toString(effect.messages()),
                "bytes", Long.toString(effect.bytes()),
                "unread", Long.toString(effect.unread().messages()),
                "unreadBy",
                        effect.unread().backlogs().stream()
                                .map(Unread.Backlog::consumerGroup)
                                .distinct()
                                .collect(Collectors.joining(" ")),
                "unseenReaders",
                        effect.untilConsumed().stream()
                                .flatMap(this::unseenReaders)
                                .distinct()
                                .collect(Collectors.joining(" ")));
    }

    /** Returns the connected consumer groups whose progress in a topic the broker does not know. */
    private Stream<String> unseenReaders(String name) {
        TopicSettings topic = Objects.requireNonNull(view.topic(name));
        return sessions.subscribers(name).stream()
                .filter(group ->
                        Stream.ofNullable(sessions.consumers(group))
                                        .anyMatch(ConsumerSession::isBroadcasting)
                                || IntStream.range(0, topic.queues())
                                        .allMatch(id -> view.offset(group, topic.queue(id)) < 0));
    }
}
