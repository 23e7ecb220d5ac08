package io.waystation.client;

/**
 * A client of one cluster, with the connections and threads that its producers and consumers share.
 * One per application is enough. Thread-safe.
 */
public final class Waystation implements AutoCloseable {

    private final ClientCore core;

    private Waystation(ClientOptions options) {
        core = new ClientCore(options);
    }

    /**
     * Creates a client. Connections open on first use, so this succeeds even if no server is
     * reachable.
     */
    public static Waystation connect(ClientOptions options) {
        return new Waystation(options);
    }

    /** Creates a producer. Closing it, or this client, flushes its messages. */
    public Producer producer(ProducerOptions options) {
        return new Producer(core, options);
    }

    /**
     * Creates a producer whose messages become visible when a local transaction commits.
     *
     * @throws IllegalStateException if this client already has a transactional producer in that
     *     group
     */
    public TransactionalProducer transactionalProducer(
            ProducerOptions options, TransactionListener listener) {
        return new TransactionalProducer(core, options, listener);
    }

    /**
     * Creates and starts a consumer, which runs until it or this client is closed.
     *
     * @throws IllegalStateException if this client already has a consumer in that group
     */
    public Consumer consumer(ConsumerOptions options, MessageListener listener) {
        if (options.isOrdered()) {
            return new Consumer(
                    core,
                    options,
                    threads -> new OrderedDeliverer(core, options, listener, threads));
        }
        return batchConsumer(
                options,
                (messages, outcome) -> {
                    for (ReceivedMessage message : messages) {
                        listener.onMessage(message);
                    }
                    outcome.acknowledge();
                });
    }

    /**
     * Creates and starts a consumer whose listener receives batches and may acknowledge them later.
     *
     * @throws IllegalArgumentException if the options request ordered consumption
     * @throws IllegalStateException if this client already has a consumer in that group
     */
    public Consumer batchConsumer(ConsumerOptions options, BatchListener listener) {
        if (options.isOrdered()) {
            throw new IllegalArgumentException("an ordered consumer cannot receive batches");
        }
        return new Consumer(
                core,
                options,
                threads -> new ConcurrentDeliverer(core, options, listener, threads));
    }

    /**
     * Creates a consumer from which the application polls messages.
     *
     * @param options the options, whose subscriptions may be empty
     * @param listener is notified of each change of the queues that the group assigns to this
     *     member
     * @throws IllegalArgumentException if the options request ordered consumption or an offset file
     */
    public PollingConsumer pollingConsumer(
            ConsumerOptions options, PollingConsumer.AssignmentListener listener) {
        return new PollingConsumer(core, options, listener);
    }

    /**
     * Creates a consumer that polls for messages and acknowledges each one.
     *
     * @throws IllegalStateException if this client already has a consumer in that group
     */
    public PopConsumer popConsumer(PopOptions options) {
        return new PopConsumer(core, options);
    }

    /**
     * Creates a {@link Puller}, which reads queues at offsets that the application chooses.
     *
     * @param group the consumer group whose offsets the puller queries and commits
     */
    public Puller puller(String group) {
        return new Puller(core, ProducerOptions.checkedGroup(group));
    }

    /** Returns an administration client for topics, consumer groups and messages. */
    public Admin admin() {
        return new Admin(core);
    }

    /**
     * Closes this client. Running listeners finish first, and may still send. The producers then
     * flush, and the connections and threads end.
     */
    @Override
    public void close() {
        core.close();
    }
}
