package io.waystation.jms.error;

import org.jspecify.annotations.Nullable;

import javax.jms.IllegalStateException;
import javax.jms.IllegalStateRuntimeException;
import javax.jms.InvalidClientIDException;
import javax.jms.InvalidClientIDRuntimeException;
import javax.jms.InvalidDestinationException;
import javax.jms.InvalidDestinationRuntimeException;
import javax.jms.InvalidSelectorException;
import javax.jms.InvalidSelectorRuntimeException;
import javax.jms.JMSException;
import javax.jms.JMSRuntimeException;
import javax.jms.JMSSecurityException;
import javax.jms.JMSSecurityRuntimeException;
import javax.jms.MessageFormatException;
import javax.jms.MessageFormatRuntimeException;
import javax.jms.MessageNotWriteableException;
import javax.jms.MessageNotWriteableRuntimeException;
import javax.jms.ResourceAllocationException;
import javax.jms.ResourceAllocationRuntimeException;
import javax.jms.TransactionInProgressException;
import javax.jms.TransactionInProgressRuntimeException;
import javax.jms.TransactionRolledBackException;
import javax.jms.TransactionRolledBackRuntimeException;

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

    /** Sets both the cause and the linked exception, which is where JMS 1.1 code looks. */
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
            throw toUnchecked(e);
        }
    }

    /** Like {@link #unchecked}, for a call that may return null. */
    public static <T> @Nullable T uncheckedNullable(NullableCall<T> call) {
        try {
            return call.call();
        } catch (JMSException e) {
            throw toUnchecked(e);
        }
    }

    /** Runs the action and throws the unchecked equivalent of its exception. */
    public static void runUnchecked(Action action) {
        try {
            action.run();
        } catch (JMSException e) {
            throw toUnchecked(e);
        }
    }

    /** Returns the unchecked equivalent of an exception (JMS 2.0, section 10.3). */
    public static JMSRuntimeException toUnchecked(JMSException e) {
        String message = e.getMessage();
        String code = e.getErrorCode();
        if (e instanceof IllegalStateException) {
            return new IllegalStateRuntimeException(message, code, e);
        } else if (e instanceof InvalidClientIDException) {
            return new InvalidClientIDRuntimeException(message, code, e);
        } else if (e instanceof InvalidDestinationException) {
            return new InvalidDestinationRuntimeException(message, code, e);
        } else if (e instanceof InvalidSelectorException) {
            return new InvalidSelectorRuntimeException(message, code, e);
        } else if (e instanceof JMSSecurityException) {
            return new JMSSecurityRuntimeException(message, code, e);
        } else if (e instanceof MessageFormatException) {
            return new MessageFormatRuntimeException(message, code, e);
        } else if (e instanceof MessageNotWriteableException) {
            return new MessageNotWriteableRuntimeException(message, code, e);
        } else if (e instanceof ResourceAllocationException) {
            return new ResourceAllocationRuntimeException(message, code, e);
        } else if (e instanceof TransactionInProgressException) {
            return new TransactionInProgressRuntimeException(message, code, e);
        } else if (e instanceof TransactionRolledBackException) {
            return new TransactionRolledBackRuntimeException(message, code, e);
        }
        return new JMSRuntimeException(message, code, e);
    }
}
