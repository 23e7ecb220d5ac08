package io.waystation.broker.remoting;

import io.waystation.internal.call.AuditEntry;
import io.waystation.internal.call.Audited;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.CallCodec;
import io.waystation.spi.Check;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The handlers of one replica's {@link BrokerCall}s. The processors add them before the port opens,
 * and the table is thread-safe from then on. A handler refuses by throwing a {@link WireException}.
 */
public final class CallTable {
    private final BrokerContext context;
    private final Map<String, Entry<?, ?>> entries = new HashMap<>();

    private record Entry<Q extends Record, R extends Record>(
            BrokerCall<Q, R> call, BiConsumer<Q, Responder<R>> handler) {

        Q decode(RemotingCommand request) {
            try {
                return CallCodec.decode(request.bodyBytes(), call.request());
            } catch (IllegalArgumentException e) {
                throw new WireException(
                        ResponseCode.INVALID_PARAMETER, String.valueOf(e.getMessage()));
            }
        }

        void handle(BrokerContext context, RemotingChannel channel, RemotingCommand request) {
            handler.accept(decode(request), new Responder<>(context, channel, request));
        }
    }

    public CallTable(BrokerContext context) {
        this.context = context;
    }

    /** Adds a handler that runs on an I/O thread, and so must not block. */
    public <Q extends Record, R extends Record> void serve(
            BrokerCall<Q, R> call, BiConsumer<Q, Responder<R>> handler) {
        Entry<?, ?> earlier = entries.put(call.name(), new Entry<>(call, handler));
        Check.that(earlier == null, "The call %s has two handlers", call.name());
    }

    /** Adds a handler that runs on a reader thread, and so may read from the disk. */
    public <Q extends Record, R extends Record> void read(
            BrokerCall<Q, R> call, Function<Q, R> handler) {
        serve(
                call,
                (request, responder) ->
                        responder.read(() -> responder.done(handler.apply(request))));
    }

    /** Passes a {@link WaystationRequestCode#CALL} to its handler. */
    public void handle(RemotingChannel channel, RemotingCommand request) {
        Entry<?, ?> entry = find(request);
        if (entry == null) {
            throw new WireException(
                    ResponseCode.REQUEST_CODE_NOT_SUPPORTED, "this broker does not know the call");
        }
        entry.handle(context, channel, request);
    }

    /** Returns whether a request is a call that a mirror site serves too. */
    public boolean isLocal(RemotingCommand request) {
        Entry<?, ?> entry = find(request);
        return entry != null && entry.call.isLocal();
    }

    /** Returns what to audit of a request; null unless it is a call that changes something. */
    public @Nullable AuditEntry auditOf(RemotingCommand request) {
        Entry<?, ?> entry = find(request);
        if (entry == null || !Audited.class.isAssignableFrom(entry.call.request())) {
            return null;
        }
        try {
            return ((Audited) entry.decode(request)).audit();
        } catch (WireException malformed) {
            return new AuditEntry("CALL", "", "call=" + entry.call.name());
        }
    }

    private @Nullable Entry<?, ?> find(RemotingCommand request) {
        return request.code() == WaystationRequestCode.CALL
                ? entries.get(request.optionalText(WaystationRequestCode.CALL_FIELD, ""))
                : null;
    }
}
