package io.waystation.broker.remoting.forward;

import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.header.SendRequestHeader;

/** How a replica that is not the master treats a client's request. */
enum RequestKind {
    /** A message or a reply. Its processor validates it, and then decides whether to forward it. */
    SEND,
    /** A change that only the master can make, described by the header. */
    COMMAND,
    /** A change that only the master can make, described by the body. */
    BATCH,
    /** A long poll that only the master can serve. */
    POP,
    /** A read that must see the client's forwarded changes. */
    OFFSET_QUERY,
    /** A long poll that any replica can serve while it follows the log. */
    PULL,
    /** Another read that any replica can serve while it follows the log. */
    READ,
    /** A heartbeat or unregistration, which both this replica and the master need. */
    MEMBERSHIP,
    /** A request that is never forwarded. */
    LOCAL;

    static RequestKind of(RemotingCommand request) {
        if (SendRequestHeader.FOR_MASTER.equals(request.remark())) {
            return LOCAL;
        }
        RequestKind kind = ofCode(request.code());
        // Waystation's clients and gateways learn of a new master at once, and repeat the request.
        return kind != SEND && ClientCompatibility.isOwnClient(request) ? LOCAL : kind;
    }

    private static RequestKind ofCode(int code) {
        return switch (code) {
            case RequestCode.SEND_MESSAGE,
                    RequestCode.SEND_MESSAGE_V2,
                    RequestCode.SEND_BATCH_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE,
                    RequestCode.SEND_REPLY_MESSAGE_V2 ->
                    SEND;
            case RequestCode.END_TRANSACTION,
                    RequestCode.RECALL_MESSAGE,
                    RequestCode.UPDATE_CONSUMER_OFFSET,
                    RequestCode.CONSUMER_SEND_MSG_BACK,
                    RequestCode.ACK_MESSAGE,
                    RequestCode.CHANGE_MESSAGE_INVISIBLETIME ->
                    COMMAND;
            case RequestCode.LOCK_BATCH_MQ,
                    RequestCode.UNLOCK_BATCH_MQ,
                    RequestCode.BATCH_ACK_MESSAGE ->
                    BATCH;
            case RequestCode.POP_MESSAGE -> POP;
            case RequestCode.QUERY_CONSUMER_OFFSET -> OFFSET_QUERY;
            case RequestCode.PULL_MESSAGE, RequestCode.LITE_PULL_MESSAGE -> PULL;
            case RequestCode.GET_MAX_OFFSET,
                    RequestCode.GET_MIN_OFFSET,
                    RequestCode.SEARCH_OFFSET_BY_TIMESTAMP,
                    RequestCode.GET_CONSUMER_LIST_BY_GROUP,
                    RequestCode.QUERY_ASSIGNMENT,
                    RequestCode.CHECK_CLIENT_CONFIG ->
                    READ;
            case RequestCode.HEART_BEAT, RequestCode.UNREGISTER_CLIENT -> MEMBERSHIP;
            default -> LOCAL;
        };
    }
}
