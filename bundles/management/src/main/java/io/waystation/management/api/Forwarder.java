package io.waystation.management.api;

import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.core.input.InputBudget;
import io.waystation.management.core.input.Reservation;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.service.Management;
import io.waystation.management.service.Operator;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/**
 * Runs a request on the node that its {@code onNode} parameter names. That node checks the user's
 * role and writes the audit record. Thread-safe.
 */
final class Forwarder {
    static final String PARAMETER = "onNode";

    /**
     * Maximum size of a forwarded body, chosen so that its Base64 encoding fits into one message
     * between nodes.
     */
    private static final int BODY_BYTES_MAX = 10 << 20;

    /** The heap that encoding or decoding a message between nodes takes, per byte of its body. */
    private static final long ENCODED_COPIES = 5;

    private static final NodeCall<Request, Response> CALL =
            new NodeCall<>("api.forward", Request.class, Response.class, Duration.ofMinutes(5));

    /**
     * A forwarded request. Request and response bodies are Base64-encoded.
     *
     * @param role the built-in role; null if the user has only limited roles
     */
    record Request(
            String user,
            @Nullable Role role,
            List<String> limitedRoles,
            ApiRequest head,
            String body) {
        Grant grant() {
            return new Grant(role, limitedRoles);
        }
    }

    record Response(int status, Map<String, String> headers, String body) {}

    private final Management management;
    private final Router router;
    private final NodeCalls calls;

    Forwarder(Management management, Router router, NodeCalls calls) {
        this.management = management;
        this.router = router;
        this.calls = calls;
        calls.serve(CALL, this::serve);
    }

    void forward(
            String node,
            Operator operator,
            ApiRequest head,
            byte[] body,
            Reservation memory,
            ApiResponse response)
            throws IOException {
        checkSize(body.length);
        memory.add(ENCODED_COPIES * body.length);
        operator.keepAlive();
        Grant grant = operator.grant();
        Response result =
                calls.call(
                        node,
                        CALL,
                        new Request(
                                operator.name(),
                                grant.role(),
                                grant.limitedRoles(),
                                head,
                                Base64.getEncoder().encodeToString(body)));
        response.begin(result.status(), result.headers())
                .write(Base64.getDecoder().decode(result.body()));
    }

    private Response serve(Request request) {
        Operator operator =
                management.delegate(request.user(), request.grant(), request.head().address());
        Route route = router.find(request.head());
        Buffer buffer = new Buffer();
        try (Reservation memory = InputBudget.ofProcess().admit()) {
            memory.add(ENCODED_COPIES * request.body().length());
            byte[] body = Base64.getDecoder().decode(request.body());
            if (!route.isUpload()) {
                memory.addJsonTree(body);
            }
            route.run(Routes.target(route, operator), request.head(), body, buffer);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Response(
                buffer.status,
                buffer.headers,
                Base64.getEncoder().encodeToString(buffer.toByteArray()));
    }

    private static void checkSize(int bytes) {
        if (bytes > BODY_BYTES_MAX) {
            throw Reason.INVALID.because(
                    "FORWARDED_BODY_SIZE",
                    "A forwarded body is limited to 10 MiB; send the request to that node"
                            + " directly");
        }
    }

    private static final class Buffer extends ByteArrayOutputStream implements ApiResponse {
        private int status;
        private Map<String, String> headers = Map.of();

        @Override
        public OutputStream begin(int status, Map<String, String> headers) {
            this.status = status;
            this.headers = headers;
            reset();
            return this;
        }

        @Override
        public synchronized void write(byte[] bytes, int offset, int length) {
            checkSize(size() + length);
            super.write(bytes, offset, length);
        }
    }
}
