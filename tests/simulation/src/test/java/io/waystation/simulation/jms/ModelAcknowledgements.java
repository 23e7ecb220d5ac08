package io.waystation.simulation.jms;

import io.waystation.broker.jms.JmsService;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.ClientLink;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A client's acknowledgement socket, whose ids arrive in order even after the client's end. */
final class ModelAcknowledgements implements ClientLink {
    private final JmsNode node;
    private final long latencyNs;
    private final List<Long> arrived = new ArrayList<>();
    private boolean isOpen = true;

    /** Opens the socket, or throws the broker's refusal. */
    ModelAcknowledgements(JmsNode node, Caller caller, JmsFields identity, long latencyMs) {
        this.node = node;
        latencyNs = TimeUnit.MILLISECONDS.toNanos(latencyMs);
        CompletableFuture<JmsFields> response = new CompletableFuture<>();
        node.service.submit(
                new JmsRequest(this, caller, JmsOperation.OPEN_ACKNOWLEDGEMENTS, identity),
                0,
                new JmsService.Response() {
                    @Override
                    public void succeeded(JmsFields result) {
                        response.complete(result);
                    }

                    @Override
                    public void failed(WireException error) {
                        response.completeExceptionally(error);
                    }
                });
        node.await(response::isDone);
        if (response.isCompletedExceptionally()) {
            throw (WireException) response.exceptionNow();
        }
    }

    void write(long... ids) {
        for (long id : ids) {
            node.loop.after(
                    latencyNs,
                    () -> {
                        if (isOpen) {
                            arrived.add(id);
                        }
                    });
        }
    }

    /** Closes the client's end, behind the ids that it has written. */
    void end() {
        node.loop.after(latencyNs + 1, this::close);
    }

    @Override
    public long[] takeAcknowledged() {
        long[] ids = arrived.stream().mapToLong(id -> id).toArray();
        arrived.clear();
        return ids;
    }

    @Override
    public void deliver(JmsFields deliveries) {
        throw new AssertionError("A delivery would leave unread data in the client's socket");
    }

    @Override
    public boolean isWritable() {
        return false;
    }

    @Override
    public void whenWritable(Runnable task) {}

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public void close() {
        isOpen = false;
    }
}
