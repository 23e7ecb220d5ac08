package io.waystation.system.client;

import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * One version of the RocketMQ client, speaking to one name server. What it makes is started and is
 * closed with it, newest first.
 */
public interface RocketClient extends AutoCloseable {

    Producer producer(ProducerOptions options);

    default Producer producer(String group) {
        return producer(ProducerOptions.of(group));
    }

    /**
     * A producer of transactions.
     *
     * @param check answers when the server asks how a transaction ended; called by the client's
     *     threads
     */
    TransactionProducer transactionProducer(String group, Function<Received, Outcome> check);

    /**
     * Starts a push consumer that consumes each message by itself.
     *
     * @param handler called by the client's threads; false sends the message to the retry topic
     */
    PushConsumer pushConsumer(PushOptions options, Predicate<Received> handler);

    /**
     * The same by POP, if the group is to ask for the topic in this way; 5.x only.
     *
     * @param invisibleMs how long others do not see a message, at least 5,000
     */
    PushConsumer popConsumer(PushOptions options, long invisibleMs, Predicate<Received> handler);

    /** Starts a push consumer that answers requests: from a request's body to its answer's. */
    PushConsumer replier(String group, String topic, UnaryOperator<String> answer);

    PullConsumer pullConsumer(String group);

    /** A lite pull consumer without automatic commit, subscribed to a topic. */
    LiteConsumer subscribed(String group, String topic, String expression);

    /**
     * A lite pull consumer without automatic commit, given its queues; filtered when it has a
     * topic's expression.
     */
    LiteConsumer assigned(String group, List<QueueRef> queues, String expression);

    Admin admin();

    /**
     * Runs a command of this version's {@code mqadmin} against the name server.
     *
     * @return what it has printed, errors included; a failed command prints its stack trace
     */
    String mqadmin(String... command);

    @Override
    void close();
}
