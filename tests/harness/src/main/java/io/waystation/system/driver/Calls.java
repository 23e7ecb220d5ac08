package io.waystation.system.driver;

import io.waystation.system.client.ClientFailure;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/**
 * Runs RocketMQ client calls and translates their exceptions to {@link ClientFailure}, which all
 * class loaders share.
 */
final class Calls {
    /** The client's error code for a topic without a known route. */
    private static final int NO_ROUTE = 10005;

    /**
     * The time for which a call waits for the client's route lock while another thread refreshes
     * the routes.
     */
    private static final long ROUTE_LOCK_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(3);

    static final int ATTEMPTS_MAX = 20;

    private Calls() {}

    /** A client call that returns a result and may throw any exception. */
    interface Call<T> {
        T run() throws Exception;
    }

    /** A client call that returns no result and may throw any exception. */
    interface Action {
        void run() throws Exception;
    }

    /**
     * Runs a client call, and retries it if it timed out waiting for the lock on the client's route
     * table. On a busy machine, the background route refresh can hold that lock past the timeout.
     * The call then fails as if the topic did not exist. The retry is safe because nothing was
     * sent.
     */
    static <T> T get(Call<T> call) {
        for (int i = 1; ; i++) {
            long startNs = System.nanoTime();
            try {
                return call.run();
            } catch (Exception e) {
                ClientFailure failure = failure(e);
                boolean hasWaited = System.nanoTime() - startNs >= ROUTE_LOCK_TIMEOUT_NS;
                if (!isRouteMissing(failure) || !hasWaited || i == ATTEMPTS_MAX) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Returns whether a failure reports a missing route, either for the topic or for the address of
     * a queue's broker.
     */
    private static boolean isRouteMissing(ClientFailure failure) {
        return failure.code() == NO_ROUTE
                || String.valueOf(failure.getMessage()).contains("] not exist");
    }

    static void run(Action action) {
        get(() -> {
            action.run();
            return true;
        });
    }

    /**
     * Invokes a getter by reflection, for classes whose package differs between client versions.
     */
    static Object read(Object from, String getter) {
        return get(() -> from.getClass().getMethod(getter).invoke(from));
    }

    static ClientFailure failure(Throwable cause) {
        if (cause instanceof InterruptedException) {
            Thread.currentThread().interrupt();
        }
        ClientFailure failure =
                new ClientFailure(
                        cause.getClass().getSimpleName(), code(cause), cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    /**
     * Returns the first response code in the chain of causes, or -1. The client wraps a server's
     * error in its own exceptions.
     */
    private static int code(@Nullable Throwable from) {
        for (Throwable at = from; at != null; at = at.getCause()) {
            if (at instanceof MQBrokerException brokerError) {
                return brokerError.getResponseCode();
            }
            if (at instanceof MQClientException clientError && clientError.getResponseCode() > 0) {
                return clientError.getResponseCode();
            }
        }
        return -1;
    }
}
