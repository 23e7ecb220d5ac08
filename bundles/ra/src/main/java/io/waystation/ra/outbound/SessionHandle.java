package io.waystation.ra.outbound;

import static io.waystation.jms.error.JmsExceptions.linked;
import static io.waystation.ra.outbound.ConnectionHandle.forbidden;

import static java.util.Objects.requireNonNull;

import io.waystation.jms.destination.TemporaryDestination;
import io.waystation.jms.session.BodyReceiver;

import org.jspecify.annotations.Nullable;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

import javax.jms.CompletionListener;
import javax.jms.IllegalStateException;
import javax.jms.JMSException;
import javax.jms.JMSRuntimeException;
import javax.jms.MessageConsumer;
import javax.jms.MessageProducer;
import javax.jms.QueueBrowser;
import javax.jms.QueueReceiver;
import javax.jms.QueueSender;
import javax.jms.QueueSession;
import javax.jms.Session;
import javax.jms.TopicPublisher;
import javax.jms.TopicSession;
import javax.jms.TopicSubscriber;
import javax.jms.TransactionInProgressException;

/**
 * An application's use of a pooled session, from {@code createSession} until {@code close}. The
 * session and what it creates reach the application as proxies, which refuse the methods that
 * Jakarta EE forbids. Used by one thread at a time; any thread may close it.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
public final class SessionHandle implements AutoCloseable {
    /** The provider's open producers, consumers and browsers, which close with this handle. */
    private final Set<AutoCloseable> children = ConcurrentHashMap.newKeySet();

    private final AtomicReference<@Nullable ManagedSession> owner;
    private volatile boolean isStarted;

    SessionHandle(ManagedSession owner) {
        this.owner = new AtomicReference<>(owner);
    }

    Session asSession() {
        return (Session)
                proxy(
                        "Pooled session",
                        this::invokeSession,
                        QueueSession.class,
                        TopicSession.class);
    }

    boolean isOpen() {
        return owner.get() != null;
    }

    void start() throws JMSException {
        isStarted = true;
        ManagedSession current = owner.get();
        if (current != null) {
            current.start();
        }
    }

    /** Returns the session to the pool. Its work stays in the transaction, if there is one. */
    @Override
    public void close() throws JMSException {
        ManagedSession last = owner.getAndSet(null);
        if (last != null) {
            try {
                closeChildren();
            } finally {
                last.onHandleClosed(this);
            }
        }
    }

    /** Closes the handle without notifying the server, which is taking the session back. */
    void invalidate() throws JMSException {
        owner.set(null);
        closeChildren();
    }

    /** Continues on another pooled session. Producers and consumers cannot follow, and close. */
    void moveTo(ManagedSession next) throws JMSException {
        ManagedSession last = owner.getAndSet(next);
        if (last != next) {
            if (last != null) {
                last.forget(this);
            }
            closeChildren();
            if (isStarted) {
                next.start();
            }
        }
    }

    private void closeChildren() throws JMSException {
        for (AutoCloseable child : new ArrayList<>(children)) {
            children.remove(child);
            try {
                child.close();
            } catch (Exception e) {
                throw linked(
                        new JMSException("Failed to close " + child + ": " + e.getMessage()), e);
            }
        }
    }

    private @Nullable Object invokeSession(Method method, Object[] arguments) throws Throwable {
        String name = method.getName();
        if (name.equals("close")) {
            close();
            return null;
        } else if (name.equals("run")) {
            throw new JMSRuntimeException(forbidden(name).getMessage());
        }
        ManagedSession current = owner.get();
        if (current == null) {
            throw new IllegalStateException("The session is closed");
        }
        boolean isEnlisted = current.isEnlisted();
        switch (name) {
            case "getTransacted":
                return isEnlisted;
            case "getAcknowledgeMode":
                return isEnlisted ? Session.SESSION_TRANSACTED : Session.AUTO_ACKNOWLEDGE;
            case "commit":
            case "rollback":
                throw isEnlisted
                        ? new TransactionInProgressException(
                                "Only the server can complete the session's transaction")
                        : new IllegalStateException(
                                "The session is not transacted; in an application server, use a JTA"
                                        + " transaction");
            case "recover":
                if (isEnlisted) {
                    throw new IllegalStateException("A transacted session cannot recover");
                }
                return null;
            case "createTemporaryQueue":
            case "createTemporaryTopic":
                Object temporary =
                        requireNonNull(invokeAllowed(current.session(), method, arguments));
                current.deleteOnCleanup((TemporaryDestination) temporary);
                return temporary;
            default:
                return adopt(invokeAllowed(current.session(), method, arguments));
        }
    }

    private @Nullable Object adopt(@Nullable Object created) {
        if (created instanceof MessageProducer) {
            return child(created, QueueSender.class, TopicPublisher.class);
        } else if (created instanceof MessageConsumer) {
            return child(created, QueueReceiver.class, TopicSubscriber.class, BodyReceiver.class);
        } else if (created instanceof QueueBrowser) {
            return child(created, QueueBrowser.class);
        }
        return created;
    }

    private Object child(Object target, Class<?>... types) {
        children.add((AutoCloseable) target);
        return proxy(
                target.toString(),
                (method, arguments) -> {
                    Object result = invokeAllowed(target, method, arguments);
                    if (method.getName().equals("close")) {
                        children.remove(target);
                    }
                    return result;
                },
                types);
    }

    private static @Nullable Object invokeAllowed(Object target, Method method, Object[] arguments)
            throws Throwable {
        if (method.getName().endsWith("etMessageListener")) {
            throw forbidden(method.getName());
        } else if (Arrays.asList(method.getParameterTypes()).contains(CompletionListener.class)) {
            throw forbidden("An asynchronous send");
        }
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private interface Invoker {
        @Nullable Object invoke(Method method, Object[] arguments) throws Throwable;
    }

    private static Object proxy(String description, Invoker invoker, Class<?>... types) {
        return Proxy.newProxyInstance(
                SessionHandle.class.getClassLoader(),
                types,
                (self, method, arguments) -> {
                    switch (method.getName()) {
                        case "equals":
                            return self == arguments[0];
                        case "hashCode":
                            return System.identityHashCode(self);
                        case "toString":
                            return description;
                        default:
                            return invoker.invoke(method, arguments);
                    }
                });
    }
}
