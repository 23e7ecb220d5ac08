package io.waystation.wire.net;

import io.waystation.wire.RemotingCommand;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A server and a client with their own threads, on the loopback interface. */
final class LoopbackPair implements AutoCloseable {

    static final int CALL_MS = 170_000;
    static final long WAIT_S = 180;

    /** A handler that supports no request code. */
    static final RequestHandler NO_HANDLERS = new RequestRouter();

    final IoThreads threads = new IoThreads("wire-test", 2);
    final RemotingServer server;
    final RemotingClient client;

    LoopbackPair(RequestHandler onServer, RequestHandler onClient, RemotingOptions serverOptions) {
        this(onServer, onClient, serverOptions, new RemotingOptions());
    }

    LoopbackPair(
            RequestHandler onServer,
            RequestHandler onClient,
            RemotingOptions serverOptions,
            RemotingOptions clientOptions) {
        try {
            server =
                    RemotingServer.start(
                            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                            threads,
                            onServer,
                            serverOptions);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        client = new RemotingClient(threads, onClient, clientOptions);
    }

    /** Responds to a request with its own body and fields. */
    static void echo(RemotingChannel channel, RemotingCommand request) {
        RemotingCommand response = request.response(0);
        request.forEachField(response::add);
        channel.respond(response.withBody(request.body().retain()));
    }

    RemotingChannel connect() {
        return get(client.connect(server.address(), CALL_MS));
    }

    static <T> T get(Future<T> future) {
        try {
            return future.get(WAIT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException(e);
        } catch (InterruptedException | TimeoutException e) {
            throw new IllegalStateException(e);
        }
    }

    static void await(String description, BooleanSupplier condition) {
        long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(WAIT_S);
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new AssertionError("not in time: " + description);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void close() {
        client.close();
        server.close();
        threads.close();
    }
}
