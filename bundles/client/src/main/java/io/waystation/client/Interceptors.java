package io.waystation.client;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionStage;

/** Calls a client's interceptors in their order, and contains their failures. Thread-safe. */
final class Interceptors {
    private static final Logger LOG = LoggerFactory.getLogger(Waystation.class);
    private static final Interceptor.Scope NO_SCOPE = failure -> {};

    private final List<Interceptor> all;

    /** A call of the application's listener. */
    @FunctionalInterface
    interface ListenerCall {
        void run() throws Exception;
    }

    Interceptors(List<Interceptor> all) {
        this.all = new ArrayList<>(all);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    Message onSend(Message message, CompletionStage<SendReceipt> result) {
        Message changed = message;
        for (Interceptor interceptor : all) {
            try {
                changed = Objects.requireNonNull(interceptor.onSend(changed, result), "no message");
            } catch (RuntimeException e) {
                failed(interceptor, e);
            }
        }
        return changed;
    }

    /** Reports messages that a poll is about to return. */
    void onPoll(String group, List<ReceivedMessage> messages) {
        open(group, messages).close(null);
    }

    /** Runs a listener within the interceptors' scopes, and throws what it throws. */
    void around(String group, List<ReceivedMessage> messages, ListenerCall listener)
            throws Exception {
        Interceptor.Scope scope = open(group, messages);
        try {
            listener.run();
        } catch (Exception | Error e) {
            scope.close(e);
            throw e;
        }
        scope.close(null);
    }

    private Interceptor.Scope open(String group, List<ReceivedMessage> messages) {
        if (all.isEmpty() || messages.isEmpty()) {
            return NO_SCOPE;
        }
        List<Interceptor.Scope> scopes = new ArrayList<>(all.size());
        for (Interceptor interceptor : all) {
            try {
                scopes.add(interceptor.onReceive(group, Collections.unmodifiableList(messages)));
            } catch (RuntimeException e) {
                failed(interceptor, e);
            }
        }
        Collections.reverse(scopes);
        return failure -> scopes.forEach(scope -> close(scope, failure));
    }

    private static void close(Interceptor.Scope scope, @Nullable Throwable failure) {
        try {
            scope.close(failure);
        } catch (RuntimeException e) {
            failed(scope, e);
        }
    }

    private static void failed(Object interceptor, RuntimeException e) {
        LOG.warn("the interceptor {} failed", interceptor, e);
    }
}
