package io.waystation.grpc;

import apache.rocketmq.v2.Code;

import io.grpc.ServerCall;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Serves a call that has one request: reads it, runs the operation and sends the result. Confined
 * to the connection's thread.
 *
 * @param <R> the type of the call's responses
 */
final class SingleRequestListener<R extends com.google.protobuf.Message>
        extends ServerCall.Listener<byte[]> {
    private final Call<R> call;
    private final Function<byte[], CompletionStage<R>> operation;
    private byte @Nullable [] request;

    SingleRequestListener(Call<R> call, Function<byte[], CompletionStage<R>> operation) {
        this.call = call;
        this.operation = operation;
    }

    @Override
    public void onMessage(byte[] bytes) {
        if (request != null) {
            call.fail(new RefusedException(Code.BAD_REQUEST, "the call has more than one request"));
        }
        request = bytes;
    }

    @Override
    public void onHalfClose() {
        byte[] bytes = request;
        request = null;
        if (call.isEnded()) {
            return;
        }
        // From here on, the session charges for message bodies.
        call.requestComplete(RequestParser.STRUCTURE_BYTES_MAX);
        call.operationStarted();
        try {
            if (bytes == null) {
                throw new RefusedException(Code.BAD_REQUEST, "the call has no request");
            }
            var _ = operation.apply(bytes).whenComplete(this::respond);
        } catch (RuntimeException e) {
            call.operationEnded();
            call.fail(e);
        }
    }

    private void respond(R response, @Nullable Throwable failure) {
        call.operationEnded();
        if (failure == null) {
            call.complete(response);
        } else {
            call.fail(failure);
        }
    }

    @Override
    public void onReady() {
        call.ready();
    }

    @Override
    public void onComplete() {
        call.release(false);
    }

    @Override
    public void onCancel() {
        call.release(true);
    }
}
