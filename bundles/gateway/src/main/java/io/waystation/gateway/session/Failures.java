package io.waystation.gateway.session;

import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.message.Names;
import io.waystation.wire.net.CallException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.CompletionException;

/** Converts brokers' responses and exceptions to the failures of the SPI. Stateless. */
final class Failures {
    private static final Logger LOG = LoggerFactory.getLogger(Failures.class);

    private Failures() {}

    static ProtocolException of(RemotingCommand response) {
        Reason reason =
                switch (response.code()) {
                    case ResponseCode.NO_PERMISSION, ResponseCode.STORAGE_QUOTA_EXCEEDED ->
                            Reason.FORBIDDEN;
                    case ResponseCode.INVALID_PARAMETER,
                            ResponseCode.MESSAGE_ILLEGAL,
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED ->
                            Reason.INVALID;
                    case ResponseCode.SUBSCRIPTION_PARSE_FAILED -> Reason.FILTER_INVALID;
                    case ResponseCode.SUBSCRIPTION_NOT_LATEST -> Reason.FILTER_CONFLICT;
                    case ResponseCode.TOPIC_NOT_EXIST -> Reason.TOPIC_UNKNOWN;
                    case ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST -> Reason.GROUP_UNKNOWN;
                    case ResponseCode.NO_MESSAGE -> Reason.RECEIPT_INVALID;
                    case ResponseCode.ILLEGAL_OPERATION -> Reason.ALREADY_ENDED;
                    case ResponseCode.FLOW_CONTROL -> Reason.RATE_LIMITED;
                    case ResponseCode.SYSTEM_BUSY, ResponseCode.POLLING_FULL -> Reason.BUSY;
                    case ResponseCode.SERVICE_NOT_AVAILABLE -> Reason.UNAVAILABLE;
                    default -> Reason.IN_DOUBT;
                };
        return new ProtocolException(
                reason,
                Objects.requireNonNullElse(
                        response.remark(), ResponseCode.describe(response.code())));
    }

    static ProtocolException of(Throwable thrown) {
        return switch (thrown) {
            case CompletionException wrapper when wrapper.getCause() != null ->
                    of(wrapper.getCause());
            case ProtocolException known -> known;
            case CallException call ->
                    new ProtocolException(
                            switch (call.reason()) {
                                case TIMEOUT, CLOSED -> Reason.IN_DOUBT;
                                case OVERLOADED -> Reason.BUSY;
                                case NOT_CONNECTED -> Reason.UNAVAILABLE;
                            },
                            "no response from the master: " + call.getMessage());
            case WireException malformed -> invalid(String.valueOf(malformed.getMessage()));
            default -> {
                LOG.error("A call of a protocol plugin's client failed", thrown);
                yield new ProtocolException(Reason.IN_DOUBT, "internal error: see the node's log");
            }
        };
    }

    static ProtocolException invalid(String message) {
        return new ProtocolException(Reason.INVALID, message);
    }

    static void checkTopic(String topic) {
        String problem = Names.topicProblem(topic);
        if (problem != null) {
            throw invalid(problem);
        }
    }

    static void checkGroup(String group) {
        String problem = Names.groupProblem(group);
        if (problem != null) {
            throw invalid(problem);
        }
    }

    /** Parses the name of a broker group that a client has supplied. */
    static GroupName brokerGroup(String name) {
        try {
            return new GroupName(name);
        } catch (WaystationException e) {
            throw invalid("the name of the broker group is malformed");
        }
    }
}
