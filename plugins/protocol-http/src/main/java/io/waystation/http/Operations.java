package io.waystation.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import io.waystation.spi.protocol.ClientSession;
import io.waystation.spi.protocol.ProtocolException;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * The routes that need a session. Confined to the connection's thread.
 *
 * @param isEnding whether a receive should stop waiting
 */
record Operations(ClientSession session, BooleanSupplier isEnding) {
    /** Long enough for an election. */
    static final long TIMEOUT_MS = 10_000;

    static final long MS_PER_S = 1_000;

    /** The limit on the messages or receipts of a request. */
    static final int BATCH_MAX = 32;

    CompletionStage<Response> run(Request request) {
        // Without access control, any web page could otherwise send through its visitor's browser.
        if (!request.header("Origin").isEmpty()) {
            throw new ProtocolException(
                    ProtocolException.Reason.FORBIDDEN, "requests from web pages are not accepted");
        }
        List<String> path = request.path();
        if (path.size() == 3 && path.getFirst().equals("topics")) {
            return produce(new Sends(session.producer(), path.get(1)), request);
        }
        if (path.size() == 5 && path.getFirst().equals("topics") && path.get(2).equals("groups")) {
            return consume(
                    new Receives(session, path.get(1), session.consumer(path.get(3)), isEnding),
                    request);
        }
        return unknownRoute();
    }

    private static CompletionStage<Response> produce(Sends sends, Request request) {
        return switch (request.method() + " " + request.path().getLast()) {
            case "POST messages" -> sends.send(request);
            case "POST batch" -> sends.sendBatch(request);
            case "POST cancel" -> sends.cancel(request.withoutBody());
            default -> unknownRoute();
        };
    }

    private static CompletionStage<Response> consume(Receives receives, Request request) {
        return switch (request.method() + " " + request.path().getLast()) {
            case "POST receive" -> receives.receive(request.withoutBody());
            case "POST acknowledge" -> receives.acknowledge(request.withoutBody());
            case "POST acknowledge-all" -> receives.acknowledgeAll(request.withoutBody());
            case "POST extend" -> receives.extend(request.withoutBody());
            case "GET backlog" -> receives.backlog(request.withoutBody());
            default -> unknownRoute();
        };
    }

    private static CompletionStage<Response> unknownRoute() {
        return CompletableFuture.completedFuture(
                Response.error(
                        HttpResponseStatus.NOT_FOUND,
                        "ROUTE_UNKNOWN",
                        "POST to /topics/TOPIC/messages or /topics/TOPIC/groups/GROUP/receive; GET"
                                + " /openapi.json describes all routes"));
    }
}
