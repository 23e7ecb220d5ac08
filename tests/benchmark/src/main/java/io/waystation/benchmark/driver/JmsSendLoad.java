package io.waystation.benchmark.driver;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;
import io.waystation.benchmark.load.SendLoad;
import io.waystation.benchmark.load.Sender;
import io.waystation.benchmark.load.Workload;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

import javax.jms.CompletionListener;
import javax.jms.JMSContext;
import javax.jms.JMSProducer;
import javax.jms.Message;
import javax.jms.Queue;

/**
 * Sends on one connection per thread. It empties the queue after each turn, because Artemis slows
 * down behind a backlog.
 */
final class JmsSendLoad implements Workload {
    private final JmsQueue queue;
    private final Mode mode;
    private final SendLoad sends;
    private long stored;
    private long failed;

    JmsSendLoad(JmsQueue queue, Mode mode) {
        this.queue = queue;
        this.mode = mode;
        sends = new SendLoad(this::newSender, queue.bodies());
    }

    @Override
    public Outcome run(Duration length) {
        Outcome outcome = sends.runIntoQueue(mode, length);
        stored = outcome.acknowledged();
        failed = outcome.failed();
        return outcome;
    }

    @Override
    public void cleanUp() {
        queue.empty(stored, failed);
    }

    @Override
    public void close() {
        queue.disconnect();
    }

    private Sender newSender() {
        if (mode == Mode.CONNECT_EACH) {
            return queue::connectAndSend;
        }
        boolean isTransacted =
                mode == Mode.BATCH_10 || mode == Mode.BATCH_32 || mode == Mode.BATCH_100;
        JMSContext session =
                queue.connect(
                        isTransacted ? JMSContext.SESSION_TRANSACTED : JMSContext.AUTO_ACKNOWLEDGE);
        return new JmsSender(session, session.createProducer(), queue.in(session));
    }

    private record JmsSender(JMSContext session, JMSProducer producer, Queue queue)
            implements Sender {
        @Override
        public void send(byte[] body) {
            producer.send(queue, body);
        }

        @Override
        public void sendAsync(byte[] body, Consumer<Boolean> callback) {
            producer.setAsync(new Completion(callback)).send(queue, body);
        }

        @Override
        public void sendBatch(List<byte[]> bodies) {
            bodies.forEach(this::send);
            session.commit();
        }
    }

    record Completion(Consumer<Boolean> callback) implements CompletionListener {
        @Override
        public void onCompletion(Message message) {
            callback.accept(true);
        }

        @Override
        public void onException(Message message, Exception failure) {
            callback.accept(false);
        }
    }
}
