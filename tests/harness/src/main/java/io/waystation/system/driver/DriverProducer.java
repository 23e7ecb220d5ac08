package io.waystation.system.driver;

import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.Sent;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendCallback;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Implements {@link Producer} with {@link DefaultMQProducer}. */
@SuppressWarnings("deprecation") // The timeout of queue and offset queries can be set only through
// deprecated methods.
final class DriverProducer implements Producer {
    private final DefaultMQProducer producer;

    DriverProducer(String nameServer, @Nullable RPCHook hook, ProducerOptions options) {
        producer = new DefaultMQProducer(options.group(), hook, options.isTraced(), null);
        DriverClient.configure(producer, nameServer);
        producer.setPollNameServerInterval(options.pollMs());
        producer.setSendMsgTimeout(options.timeoutMs());
        producer.setRetryTimesWhenSendFailed(options.retries());
        producer.setRetryTimesWhenSendAsyncFailed(options.retries());
        producer.setMaxMessageSize(options.bytesMax());
        producer.setCompressMsgBodyOverHowmuch(options.compressOver());
        Calls.run(producer::start);
        DriverClient.extendAdminTimeout(producer.getDefaultMQProducerImpl().getMqClientFactory());
    }

    @Override
    public Sent send(Outgoing message) {
        return Calls.get(() -> Translation.sent(producer.send(Translation.message(message))));
    }

    @Override
    public Sent send(Outgoing message, QueueRef queue) {
        return Calls.get(() ->
                Translation.sent(
                        producer.send(Translation.message(message), Translation.queue(queue))));
    }

    @Override
    public Sent sendSelected(Outgoing message, int key) {
        return Calls.get(() ->
                Translation.sent(
                        producer.send(
                                Translation.message(message),
                                (queues, sent, argument) ->
                                        queues.get((int) argument % queues.size()),
                                key)));
    }

    @Override
    public void sendInOneObject(String topic, List<String> bodies) {
        Message message = Translation.message(Outgoing.of(topic, ""));
        for (String body : bodies) {
            message.setBody(body.getBytes(StandardCharsets.UTF_8));
            Calls.run(() -> producer.send(message));
        }
    }

    @Override
    public Sent sendBatch(List<Outgoing> messages) {
        return Calls.get(() -> Translation.sent(producer.send(batch(messages))));
    }

    @Override
    public Sent sendBatch(List<Outgoing> messages, QueueRef queue) {
        return Calls.get(
                () -> Translation.sent(producer.send(batch(messages), Translation.queue(queue))));
    }

    @Override
    public CompletableFuture<Sent> sendAsync(Outgoing message) {
        CompletableFuture<Sent> future = new CompletableFuture<>();
        Calls.run(() -> producer.send(Translation.message(message), completing(future)));
        return future;
    }

    @Override
    public void sendOneWay(Outgoing message) {
        Calls.run(() -> producer.sendOneway(Translation.message(message)));
    }

    @Override
    public String sendRecallable(Outgoing message) {
        return Calls.get(() -> producer.send(Translation.message(message)).getRecallHandle());
    }

    @Override
    public String recall(String topic, String handle) {
        return Calls.get(() -> producer.recallMessage(topic, handle));
    }

    @Override
    public String request(Outgoing message, long timeoutMs) {
        return Calls.get(() ->
                new String(
                        producer.request(Translation.message(message), timeoutMs).getBody(),
                        StandardCharsets.UTF_8));
    }

    @Override
    public List<QueueRef> queues(String topic) {
        return Calls.get(() -> Translation.queues(producer.fetchPublishMessageQueues(topic)));
    }

    @Override
    public void close() {
        producer.shutdown();
    }

    private static Collection<Message> batch(List<Outgoing> messages) {
        return messages.stream().map(Translation::message).toList();
    }

    private static SendCallback completing(CompletableFuture<Sent> future) {
        return new SendCallback() {
            @Override
            public void onSuccess(SendResult result) {
                future.complete(Translation.sent(result));
            }

            @Override
            public void onException(Throwable cause) {
                future.completeExceptionally(Calls.failure(cause));
            }
        };
    }
}
