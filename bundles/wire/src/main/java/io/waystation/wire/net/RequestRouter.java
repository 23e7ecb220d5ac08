package io.waystation.wire.net;

import io.netty.util.collection.IntObjectHashMap;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;

import org.jspecify.annotations.Nullable;

/**
 * Dispatches each request to the handler for its code. Register all handlers before the server
 * starts.
 */
public final class RequestRouter implements RequestHandler {

    private final IntObjectHashMap<RequestHandler> handlers = new IntObjectHashMap<>();

    /** Registers the handler for a {@link io.waystation.wire.RequestCode}. */
    public RequestRouter on(int code, RequestHandler handler) {
        if (handlers.put(code, handler) != null) {
            throw new IllegalArgumentException("two handlers for code " + code);
        }
        return this;
    }

    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        @Nullable RequestHandler handler = handlers.get(request.code());
        if (handler == null) {
            throw notSupported(request);
        }
        handler.handle(channel, request);
    }

    /** Returns the exception that a handler throws for an unsupported request code. */
    public static WireException notSupported(RemotingCommand request) {
        return new WireException(
                ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                " request type " + request.code() + " not supported");
    }
}
