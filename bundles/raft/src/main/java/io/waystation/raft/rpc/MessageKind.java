package io.waystation.raft.rpc;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.GetFileResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.InstallSnapshotResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.PingRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.ReadIndexResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowResponse;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;

import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The message types that members exchange. The tags are part of the wire protocol, and any other
 * tag is rejected.
 */
enum MessageKind {
    ERROR_RESPONSE(1, ErrorResponse.getDefaultInstance()),
    PING_REQUEST(2, PingRequest.getDefaultInstance()),
    APPEND_ENTRIES_REQUEST(3, AppendEntriesRequest.getDefaultInstance()),
    APPEND_ENTRIES_RESPONSE(4, AppendEntriesResponse.getDefaultInstance()),
    REQUEST_VOTE_REQUEST(5, RequestVoteRequest.getDefaultInstance()),
    REQUEST_VOTE_RESPONSE(6, RequestVoteResponse.getDefaultInstance()),
    INSTALL_SNAPSHOT_REQUEST(7, InstallSnapshotRequest.getDefaultInstance()),
    INSTALL_SNAPSHOT_RESPONSE(8, InstallSnapshotResponse.getDefaultInstance()),
    GET_FILE_REQUEST(9, GetFileRequest.getDefaultInstance()),
    GET_FILE_RESPONSE(10, GetFileResponse.getDefaultInstance()),
    TIMEOUT_NOW_REQUEST(11, TimeoutNowRequest.getDefaultInstance()),
    TIMEOUT_NOW_RESPONSE(12, TimeoutNowResponse.getDefaultInstance()),
    READ_INDEX_REQUEST(13, ReadIndexRequest.getDefaultInstance()),
    READ_INDEX_RESPONSE(14, ReadIndexResponse.getDefaultInstance());

    private static final Map<Integer, MessageKind> BY_TAG =
            Stream.of(values()).collect(Collectors.toMap(kind -> kind.tag, Function.identity()));
    private static final Map<Class<?>, MessageKind> BY_TYPE =
            Stream.of(values())
                    .collect(Collectors.toMap(kind -> kind.empty.getClass(), Function.identity()));

    private final int tag;
    private final Message empty;

    MessageKind(int tag, Message empty) {
        this.tag = tag;
        this.empty = empty;
    }

    int tag() {
        return tag;
    }

    static MessageKind of(Object message) {
        MessageKind kind = BY_TYPE.get(message.getClass());
        if (kind == null) {
            throw new IllegalArgumentException("not a Raft message: " + message.getClass());
        }
        return kind;
    }

    /**
     * Parses a message of the type that the tag identifies.
     *
     * @throws WaystationException ({@code ERROR}) if the tag is unknown or the bytes are malformed
     */
    static Message parse(int tag, ByteBuffer bytes) {
        MessageKind kind = BY_TAG.get(tag);
        if (kind == null) {
            throw new WaystationException(Category.ERROR, "a message of kind " + tag);
        }
        try {
            return kind.empty.getParserForType().parseFrom(bytes);
        } catch (InvalidProtocolBufferException e) {
            throw new WaystationException(Category.ERROR, "no message of kind " + kind, e);
        }
    }
}
