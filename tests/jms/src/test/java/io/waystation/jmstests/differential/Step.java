package io.waystation.jmstests.differential;

import java.util.List;
import java.util.Map;

/**
 * One step of a program. It has taken effect in the broker before the next one begins.
 *
 * <p>Addresses are written as in STOMP, such as {@code /queue/A,/topic/B}. The address {@code
 * reply:m1} is the reply destination of the received message {@code m1}.
 */
sealed interface Step {
    /** How a client acknowledges. In STOMP, a transacted client acknowledges individually. */
    enum Mode {
        AUTO,
        DUPS_OK,
        CLIENT,
        INDIVIDUAL,
        TRANSACTED
    }

    enum Body {
        TEXT,
        EMPTY,
        LARGE,
        BYTES,
        MAP,
        STREAM,
        OBJECT,
        NONE
    }

    /** What has happened to a message before it is received. */
    enum Event {
        ROLLED_BACK,
        RECOVERED,
        /** The application had received it when its consumer was closed. */
        HELD_AT_CLOSE,

        HELD_AT_DISCONNECT,
        HELD_AT_DROP,
        /** It may have been on its way to a consumer, so a race decides whether it is marked. */
        IN_DOUBT;

        boolean isRetry() {
            return this == ROLLED_BACK || this == RECOVERED;
        }
    }

    /**
     * Opens a connection with one session. The client's name is part of its client id.
     *
     * @param options options of the URL, or headers of CONNECT, each as {@code name=value}
     */
    record Connect(String client, String user, Mode mode, List<String> options) implements Step {}

    record Disconnect(String client) implements Step {}

    /** Cuts the socket, and waits until the broker has freed the client id. */
    record Drop(String client) implements Step {}

    /**
     * Opens a consumer.
     *
     * @param options {@code selector}, {@code durable}, {@code noLocal}, and options of ActiveMQ's
     *     consumers, such as {@code exclusive}
     */
    record Subscribe(String client, String consumer, String address, Map<String, String> options)
            implements Step {}

    record Close(String consumer) implements Step {}

    /** Deletes a durable subscription. */
    record Unsubscribe(String client, String name) implements Step {}

    /**
     * Sends a message.
     *
     * @param fields its properties, and the headers that {@link Application#HEADERS} lists
     */
    record Send(String client, String address, String label, Body body, Map<String, Object> fields)
            implements Step {}

    /** A step that receives messages. */
    sealed interface Reading extends Step {
        String consumer();
    }

    /** Receives one message, which the program's author expects to have this history. */
    record Receive(String consumer, List<Event> history) implements Reading {}

    /** Receives messages whose order no broker promises. */
    record Collect(String consumer, int count) implements Reading {}

    /**
     * Receives all messages up to a sentinel.
     *
     * @param histories the histories of the messages, by their labels
     */
    record Drain(
            String consumer, String sentinel, Map<String, List<Event>> histories, boolean isOrdered)
            implements Reading {}

    record Acknowledge(String consumer, String label) implements Step {}

    /** A NACK in STOMP, or the outcome <i>rejected</i> in AMQP. */
    record Reject(String consumer, String label) implements Step {}

    record Commit(String client) implements Step {}

    record Rollback(String client) implements Step {}

    record Recover(String client) implements Step {}

    record Browse(String client, String address, String selector) implements Step {}
}
