package io.waystation.system.driver;

import io.waystation.system.client.Outcome;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Received;
import io.waystation.system.client.Sent;
import io.waystation.system.client.TransactionProducer;

import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.remoting.RPCHook;
import org.jspecify.annotations.Nullable;

import java.util.function.Function;

/** Implements {@link TransactionProducer} with {@link TransactionMQProducer}. */
final class DriverTransactionProducer implements TransactionProducer {
    private final TransactionMQProducer producer;

    DriverTransactionProducer(
            String nameServer,
            @Nullable RPCHook hook,
            String group,
            Function<Received, Outcome> check) {
        producer = new TransactionMQProducer(group, hook);
        DriverClient.configure(producer, nameServer);
        producer.setSendMsgTimeout(DriverClient.TIMEOUT_MS);
        producer.setTransactionListener(new Listener(check));
        Calls.run(producer::start);
    }

    @Override
    public Sent send(Outgoing message, Outcome outcome) {
        return Calls.get(() ->
                Translation.sent(
                        producer.sendMessageInTransaction(Translation.message(message), outcome)));
    }

    @Override
    public void close() {
        producer.shutdown();
    }

    private record Listener(Function<Received, Outcome> check) implements TransactionListener {
        @Override
        public LocalTransactionState executeLocalTransaction(Message message, Object outcome) {
            return state((Outcome) outcome);
        }

        @Override
        public LocalTransactionState checkLocalTransaction(MessageExt message) {
            return state(check.apply(Translation.received(message)));
        }

        private static LocalTransactionState state(Outcome outcome) {
            return switch (outcome) {
                case COMMIT -> LocalTransactionState.COMMIT_MESSAGE;
                case ROLLBACK -> LocalTransactionState.ROLLBACK_MESSAGE;
                case UNKNOWN -> LocalTransactionState.UNKNOW;
            };
        }
    }
}
