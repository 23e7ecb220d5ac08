package io.waystation.system.driver;

import io.waystation.system.client.ClientFailure;

import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.exception.MQClientException;
import org.jspecify.annotations.Nullable;

import java.util.concurrent.TimeUnit;

/** Client calls with their exceptions turned into ours, which every class loader knows. */
final class Calls {
    /** The client's own code for a topic that it knows no queues of. */
    private static final int NO_ROUTE = 10005;

    /** So long a call waits while another thread of its client looks for routes. */
    private static final long LOOK_NS_MAX = TimeUnit.SECONDS.toNanos(3);

    static final int TRIES_MAX = 20;

    private Calls() {}

    /** A call that may throw what the clients throw. */
    interface Call<T> {
        T run() throws Exception;
    }

    /** A call without a result. */
    interface Action {
        void run() throws Exception;
    }

    /**
     * Makes the call, and again when the client has not looked for a route at all: on a busy
     * machine its own round takes longer than a call waits for that, and the call fails as if there
     * were no such topic. Nothing was sent then.
     */
    static <T> T get(Call<T> call) {
        for (int i = 1; ; i++) {
            long startNs = System.nanoTime();
            try {
                return call.run();
            } catch (Exception e) {
                ClientFailure failure = failure(e);
                boolean hasWaited = System.nanoTime() - startNs >= LOOK_NS_MAX;
                if (!isWithoutRoute(failure) || !hasWaited || i == TRIES_MAX) {
                    throw failure;
                }
            }
        }
    }

    /** Also when the route would have told the address of a queue's broker. */
    private static boolean isWithoutRoute(ClientFailure failure) {
        return failure.code() == NO_ROUTE
                || String.valueOf(failure.getMessage()).contains("] not exist");
    }

    static void run(Action action) {
        get(
                () -> {
                    action.run();
                    return true;
                });
    }

    /** A getter of a class whose package differs between the versions. */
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

    /** The code of the exception or of what caused it: the client wraps a server's answer. */
    private static int code(@Nullable Throwable from) {
        for (Throwable at = from; at != null; at = at.getCause()) {
            if (at instanceof MQBrokerException answered) {
                return answered.getResponseCode();
            }
            if (at instanceof MQClientException refused && refused.getResponseCode() > 0) {
                return refused.getResponseCode();
            }
        }
        return -1;
    }
}
