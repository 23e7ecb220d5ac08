package io.waystation.broker.jms;

import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsFields;

/** A JMS request with its response callback, which is invoked at most once. */
final class Call {
    final JmsRequest request;
    final int bytes;
    private final JmsService.Response response;
    private boolean isAnswered;

    Call(JmsRequest request, int bytes, JmsService.Response response) {
        this.response = response;
        this.request = request;
        this.bytes = bytes;
    }

    void succeed(JmsFields result) {
        if (!isAnswered) {
            isAnswered = true;
            response.succeeded(result);
        }
    }

    void fail(WireException error) {
        if (!isAnswered) {
            isAnswered = true;
            response.failed(error);
        }
    }

    /**
     * Fails the request with an unknown outcome, so that the client reconnects and retries. It also
     * closes the client's socket, so that later requests cannot overtake the retry.
     */
    void interrupt(String reason) {
        fail(JmsError.RECONNECT.exception(reason));
        request.link().close();
    }
}
