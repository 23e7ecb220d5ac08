package io.waystation.broker.audit;

import io.waystation.broker.acl.RequestSignatures;
import io.waystation.broker.remoting.CallTable;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientChange;
import io.waystation.internal.call.AuditEntry;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Audits requests that change topics, consumer groups, offsets, retention or JMS objects, including
 * those that access control denies. Runs on I/O threads.
 */
public final class AuditFilter implements RequestHandler {
    private static final int TEXT_CHARS_MAX = 2_000;
    private static final List<String> TARGETS =
            List.of("group", "groupName", "consumerGroup", "destGroup", "topic");

    /**
     * The request fields that are audited. This is an allowlist, so that signatures and tokens
     * never reach the audit log.
     */
    private static final List<String> ARGUMENTS =
            List.of(
                    "readQueueNums",
                    "writeQueueNums",
                    "perm",
                    "order",
                    "attributes",
                    "srcGroup",
                    "queueId",
                    "timestamp",
                    "offset",
                    "commitOffset");

    private final String brokerGroup;
    private final ClientAccess access;
    private final CallTable calls;
    private final RequestHandler next;
    private final AuditedOperations operations = new AuditedOperations();

    public AuditFilter(
            String brokerGroup, ClientAccess access, CallTable calls, RequestHandler next) {
        this.brokerGroup = brokerGroup;
        this.access = access;
        this.calls = calls;
        this.next = next;
    }

    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        JmsChange jms = request.code() == JmsOperation.MANAGE.code() ? JmsChange.of(request) : null;
        AuditEntry change =
                jms == null
                        ? changeOf(request)
                        : new AuditEntry(jms.action(), jms.target(), jms.arguments());
        if (change == null) {
            next.handle(channel, request);
            return;
        }
        // Copy the fields now, because the request's buffer is released before the response is
        // sent.
        String user = RequestSignatures.verifiedUser(channel, request, access);
        String address = channel.remoteAddress().getHostString();
        String target = shorten(change.target());
        String details = shorten(("brokerGroup=" + brokerGroup + " " + change.details()).strip());
        Function<String, ClientChange> entry =
                error ->
                        new ClientChange(
                                user, address, change.action(), target, details, shorten(error));
        Consumer<RemotingCommand> audit =
                response -> {
                    if (jms != null) {
                        auditJms(jms, response, entry);
                    } else if (!response.has(WaystationRequestCode.SKIPPED_FIELD)) {
                        access.audit(entry.apply(error(response)));
                    }
                };
        try {
            next.handle(new ObservedChannel(channel, audit), request);
        } catch (RuntimeException e) {
            access.audit(entry.apply("INVALID: " + e.getMessage()));
            throw e;
        }
    }

    private void auditJms(
            JmsChange change, RemotingCommand response, Function<String, ClientChange> entry) {
        if (response.code() == JmsError.RECONNECT.code()) {
            // The change may have been committed although the master could not confirm it.
            access.audit(entry.apply("UNKNOWN: " + response.remark()));
            return;
        }
        ClientChange outcome = entry.apply(error(response));
        Long operation =
                response.code() == ResponseCode.SUCCESS
                        ? change.continuedBy(response).operation()
                        : null;
        if (operation == null || operations.add(outcome, operation)) {
            access.audit(outcome);
        }
    }

    private @Nullable AuditEntry changeOf(RemotingCommand request) {
        String action = action(request);
        return action == null
                ? calls.auditOf(request)
                : new AuditEntry(action, target(request), details(request));
    }

    private static @Nullable String action(RemotingCommand request) {
        return switch (request.code()) {
            case RequestCode.UPDATE_AND_CREATE_TOPIC, RequestCode.UPDATE_AND_CREATE_TOPIC_LIST ->
                    "PUT_TOPIC";
            case RequestCode.DELETE_TOPIC_IN_BROKER -> "DELETE_TOPIC";
            case RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
                    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP_LIST ->
                    "PUT_GROUP";
            case RequestCode.DELETE_SUBSCRIPTIONGROUP -> "DELETE_GROUP";
            case RequestCode.INVOKE_BROKER_TO_RESET_OFFSET -> "RESET_OFFSETS";
            case RequestCode.UPDATE_CONSUMER_OFFSET ->
                    request.has(WaystationRequestCode.RESET_FIELD) ? "RESET_OFFSETS" : null;
            case RequestCode.CLONE_GROUP_OFFSET -> "CLONE_OFFSETS";
            case RequestCode.SET_MESSAGE_REQUEST_MODE -> "SET_REQUEST_MODE";
            case RequestCode.DELETE_EXPIRED_COMMITLOG -> "TRIM_LOG";
            default -> null;
        };
    }

    private static String target(RemotingCommand request) {
        if (request.code() == RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP
                && request.bodyLength() <= TEXT_CHARS_MAX) {
            try {
                return SubscriptionGroupConfig.decode(request.bodyBytes()).groupName();
            } catch (WireException malformed) {
                return "";
            }
        }
        return TARGETS.stream()
                .map(request::optionalText)
                .filter(Objects::nonNull)
                .collect(Collectors.joining(" "));
    }

    /**
     * Returns the audited arguments and the start of the body. The body is not parsed, because it
     * may be large and the client may not be authenticated.
     */
    private static String details(RemotingCommand request) {
        StringJoiner details = new StringJoiner(" ");
        ARGUMENTS.stream()
                .filter(request::has)
                .forEach(name -> details.add(name + "=" + request.optionalText(name)));
        if (request.bodyLength() > 0) {
            details.add(
                    request.body()
                            .toString(
                                    request.body().readerIndex(),
                                    Math.min(request.bodyLength(), TEXT_CHARS_MAX),
                                    StandardCharsets.UTF_8));
        }
        return details.toString();
    }

    private static String error(RemotingCommand response) {
        return switch (response.code()) {
            case ResponseCode.SUCCESS -> "";
            case ResponseCode.NO_PERMISSION -> "NOT_ALLOWED: " + response.remark();
            default -> "FAILED: " + response.remark();
        };
    }

    private static String shorten(String text) {
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "…";
    }
}
