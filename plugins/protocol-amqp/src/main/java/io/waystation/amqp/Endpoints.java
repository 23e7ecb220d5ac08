package io.waystation.amqp;

import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;

import org.apache.qpid.protonj2.engine.Endpoint;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.Session;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Opens and closes the sessions and links of a connection. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Endpoints {
    private static final int HANDLE_MAX = 4_095;

    /** The library keeps the frame that has opened each session and link. */
    private static final int BYTES_MAX = 8 << 20;

    private static final int OVERHEAD_BYTES = 512;

    private final Client client;
    private final Map<Session, Map<Link<?>, LinkHandler>> sessions = new HashMap<>();
    private int bytes;

    Endpoints(Client client) {
        this.client = client;
    }

    void begin(Session session) {
        admit(session);
        sessions.put(session, new LinkedHashMap<>());
        session.setHandleMax(HANDLE_MAX);
        session.senderOpenHandler(
                client.transport.guarded(
                        link -> attach(link, () -> new OutgoingLink(client, link))));
        session.receiverOpenHandler(
                client.transport.guarded(
                        link -> attach(link, () -> new IncomingLink(client, link))));
        session.closeHandler(client.transport.guarded(this::end));
        session.localCloseHandler(client.transport.guarded(this::abandon));
        session.open();
    }

    /** Ends all links, because the client closes the connection. */
    void endAll() {
        sessions.values().forEach(links -> endEach(links.values()));
    }

    private <L extends Link<L>> void attach(L link, Supplier<LinkHandler> newHandler) {
        if (linksOf(link.getSession()).containsKey(link)) {
            throw new ProtocolException(
                    Reason.ILLEGAL_STATE, "The session already has a link of that name");
        }
        admit(link);
        LinkHandler handler = newHandler.get();
        linksOf(link.getSession()).put(link, handler);
        link.closeHandler(client.transport.guarded(_ -> detach(link, handler)));
        client.answer(
                client.order.call(null, 0, handler::attach),
                _ -> {
                    link.open();
                    handler.start();
                },
                error -> {
                    handler.end(LinkHandler.End.ABANDONED);
                    link.open().setCondition(error).close();
                });
    }

    private void detach(Link<?> link, LinkHandler handler) {
        linksOf(link.getSession()).remove(link);
        forget(link);
        LinkHandler.End how =
                link.isRemotelyClosed() ? LinkHandler.End.CLOSED : LinkHandler.End.DETACHED;
        Runnable respond = link.isRemotelyClosed() ? link::close : link::detach;
        client.answer(
                handler.end(link.getRemoteCondition() == null ? how : LinkHandler.End.ABANDONED),
                _ -> respond.run(),
                error -> {
                    link.setCondition(error);
                    respond.run();
                });
    }

    private void end(Session session) {
        Map<Link<?>, LinkHandler> links = linksOf(session);
        sessions.remove(session);
        forget(session);
        links.keySet().forEach(this::forget);
        client.answer(
                endEach(links.values()),
                _ -> session.close(),
                error -> session.setCondition(error).close());
    }

    /** A failed session discards its frames, of which some may belong to a transaction. */
    private void abandon(Session session) {
        if (sessions.containsKey(session)) {
            client.transactions.failAll(
                    new ProtocolException(Reason.ILLEGAL_STATE, "A session has failed"));
            endEach(linksOf(session).values());
        }
    }

    private static CompletionStage<Void> endEach(Collection<LinkHandler> links) {
        return CompletableFuture.allOf(
                links.stream()
                        .map(link -> link.end(LinkHandler.End.ABANDONED).toCompletableFuture())
                        .toArray(CompletableFuture<?>[]::new));
    }

    private Map<Link<?>, LinkHandler> linksOf(Session session) {
        return Objects.requireNonNull(sessions.get(session));
    }

    private void admit(Endpoint<?> endpoint) {
        client.transport.rules.onOpened(endpoint);
        int cost = OVERHEAD_BYTES + client.transport.frames.frameBytes();
        bytes += cost;
        endpoint.setLinkedResource(cost);
        if (bytes > BYTES_MAX) {
            throw new ProtocolException(
                    Reason.LIMIT_EXCEEDED, "The connection has too many sessions and links");
        }
    }

    private void forget(Endpoint<?> endpoint) {
        bytes -= endpoint.getLinkedResource(Integer.class);
    }
}
