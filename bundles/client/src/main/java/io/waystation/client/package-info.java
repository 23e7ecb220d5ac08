/**
 * The client of a Waystation or RocketMQ cluster.
 *
 * <pre>{@code
 * try (Waystation client = Waystation.connect(ClientOptions.of("127.0.0.1:9876"))) {
 *     try (Producer producer = client.producer(ProducerOptions.group("orders"))) {
 *         SendReceipt receipt = producer.send(Message.of("orders", body).withKey("4711"));
 *     }
 *     Consumer consumer = client.consumer(
 *             ConsumerOptions.group("billing").subscribe("orders", "new || changed"),
 *             message -> bill(message.body()));
 *     ...
 *     consumer.close();
 * }
 * }</pre>
 *
 * <p>A {@link io.waystation.client.TransactionalProducer} publishes a message when a local
 * transaction commits. A {@link io.waystation.client.PopConsumer} polls for messages and
 * acknowledges each one. A {@link io.waystation.client.Puller} reads queues at explicit offsets.
 * {@link io.waystation.client.Admin} administers topics, groups and messages.
 *
 * <p><b>Guarantees.</b> A send that returns a {@link io.waystation.client.SendReceipt} is stored
 * with the broker group's durability guarantee. Delivery is at least once: a message's offset is
 * committed after the listener returns, or after the broker accepts the message for redelivery. A
 * resent message has the same {@link io.waystation.client.ReceivedMessage#id} as its first copy.
 * {@link io.waystation.client.Failure} describes the errors and which of them are retried.
 *
 * <p><b>Access control.</b> A cluster with access control requires {@linkplain
 * io.waystation.client.ClientOptions#credentials credentials}. A request without permission fails
 * with {@link io.waystation.client.Failure#REFUSED}.
 *
 * <p><b>Limits.</b> A producer buffers at most {@link
 * io.waystation.client.ProducerOptions#bufferBytes} of unacknowledged messages; further sends block
 * or fail, as configured. A consumer buffers about {@link
 * io.waystation.client.ConsumerOptions#bufferBytes} of unconsumed messages, and then stops pulling
 * until half of them are consumed. Every operation has a deadline that includes its retries.
 *
 * <p><b>Threads.</b> All public types are thread-safe except the options, which must be set before
 * use. Listeners run on their consumer's threads. The futures of asynchronous sends complete on a
 * few callback threads, so dependent actions should not block for long.
 */
@org.osgi.annotation.bundle.Export
@org.osgi.annotation.versioning.Version("0.1.0")
@NullMarked
package io.waystation.client;

import io.waystation.wire.NullMarked;
