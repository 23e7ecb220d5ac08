package io.waystation.jms.error;

import org.jspecify.annotations.Nullable;

import javax.jms.JMSException;

/** Links JMS exceptions to their causes and converts them to unchecked ones. Stateless. */
public final class JmsExceptions {

    private JmsExceptions() {}

    /** A call to the classic (JMS 1.1) API that returns a value. */
    @FunctionalInterface
    public interface Call<T> {
        T call() throws JMSException;
    }

    /** A call to the classic (JMS 1.1) API that may return null. */
    @FunctionalInterface
    public interface NullableCall<T> {
        @Nullable T call() throws JMSException;
    }

    /** A call to the classic (JMS 1.1) API that returns nothing. */
    @FunctionalInterface
    public interface Action {
        void run() throws JMSException;
    }

    /**
     * Sets both the cause and the linked exception, because JMS 1.1 code calls {@code
     * getLinkedException}.
     */
    public static <E extends JMSException> E linked(E exception, Throwable cause) {
        exception.initCause(cause);
        if (cause instanceof Exception) {
            exception.setLinkedException((Exception) cause);
        }
        return exception;
    }

    /** Restores the thread's interrupt status and returns the exception to throw. */
    public static JMSException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return linked(new JMSException("The thread was interrupted"), cause);
    }

    /** Runs the call, and rethrows any {@code JMSException} as its unchecked equivalent. */
    public static <T> T unchecked(Call<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }

    /**
     * Runs a call that may return null, and rethrows any {@code JMSException} as its unchecked
     * equivalent.
     */
    public static <T> @Nullable T uncheckedNullable(NullableCall<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }

    /** Runs the action, and rethrows any {@code JMSException} as its unchecked equivalent. */
    public static void runUnchecked(Action action) {
        try {
            action.run();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }
}
