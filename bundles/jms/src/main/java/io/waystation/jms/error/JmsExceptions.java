package io.waystation.jms.error;

import org.jspecify.annotations.Nullable;

import javax.jms.JMSException;

/** Links JMS exceptions to their causes and converts them to unchecked ones. Stateless. */
public final class JmsExceptions {

    private JmsExceptions() {}

    /** A call of the classic API that returns a value. */
    @FunctionalInterface
    public interface Call<T> {
        T call() throws JMSException;
    }

    /** A call of the classic API that may return null. */
    @FunctionalInterface
    public interface NullableCall<T> {
        @Nullable T call() throws JMSException;
    }

    /** A call of the classic API that returns nothing. */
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

    /** Makes the call and throws the unchecked equivalent of its exception. */
    public static <T> T unchecked(Call<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }

    /** Makes a call that may return null, and throws the unchecked equivalent of its exception. */
    public static <T> @Nullable T uncheckedNullable(NullableCall<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }

    /** Runs the action and throws the unchecked equivalent of its exception. */
    public static void runUnchecked(Action action) {
        try {
            action.run();
        } catch (JMSException e) {
            throw UncheckedExceptions.of(e);
        }
    }
}
