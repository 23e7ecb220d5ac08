package io.waystation.openmessaging;

import io.openmessaging.api.GenericMessage;
import io.openmessaging.api.Message;
import io.openmessaging.api.MessageBuilder;
import io.openmessaging.api.SendResult;
import io.openmessaging.api.TransactionalResult;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.openmessaging.api.transaction.GenericLocalTransactionChecker;
import io.openmessaging.api.transaction.GenericLocalTransactionExecuter;
import io.openmessaging.api.transaction.LocalTransactionChecker;
import io.openmessaging.api.transaction.LocalTransactionExecuter;
import io.openmessaging.api.transaction.TransactionProducer;
import io.openmessaging.api.transaction.TransactionStatus;
import io.waystation.client.ProducerOptions;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.SendReceipt;
import io.waystation.client.TransactionListener;
import io.waystation.client.TransactionOutcome;
import io.waystation.client.TransactionalProducer;
import io.waystation.client.Waystation;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/** The transactional producer. Thread-safe. */
public final class TwoPhaseProducer extends Endpoint<TransactionalProducer>
        implements TransactionProducer {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionProducer.class);

    private final ProducerOptions options;
    private final @Nullable LocalTransactionChecker globalChecker;
    private final Map<String, LocalTransactionChecker> checkers = new ConcurrentHashMap<>();

    TwoPhaseProducer(DriverSettings settings, @Nullable LocalTransactionChecker globalChecker) {
        super(settings);
        this.globalChecker = globalChecker;
        options = settings.producerOptions(true);
    }

    @Override
    TransactionalProducer open(Waystation client) {
        return client.transactionalProducer(
                options,
                new TransactionListener() {
                    @Override
                    public TransactionOutcome execute(
                            io.waystation.client.Message message, String id) {
                        throw new IllegalStateException(
                                "the driver runs local transactions itself");
                    }

                    @Override
                    public TransactionOutcome check(ReceivedMessage half) {
                        return outcome(checker(half.topic()).check(messages.received(half)));
                    }
                });
    }

    private LocalTransactionChecker checker(String topic) {
        LocalTransactionChecker checker =
                globalChecker == null ? checkers.get(topic) : globalChecker;
        if (checker == null) {
            throw new OMSRuntimeException(
                    "The topic "
                            + topic
                            + " has no transaction checker. Register one, or pass it to"
                            + " createTransactionProducer().");
        }
        return checker;
    }

    private static TransactionOutcome outcome(@Nullable TransactionStatus status) {
        if (status == TransactionStatus.CommitTransaction) {
            return TransactionOutcome.COMMIT;
        }
        return status == TransactionStatus.RollbackTransaction
                ? TransactionOutcome.ROLLBACK
                : TransactionOutcome.UNKNOWN;
    }

    @Override
    public SendResult send(
            Message message, @Nullable LocalTransactionExecuter executer, Object argument) {
        if (executer == null) {
            throw new OMSRuntimeException("The local transaction executer is missing");
        }
        Prepared prepared = store(message);
        TransactionStatus status = TransactionStatus.Unknow;
        try {
            status = executer.execute(message, argument);
        } catch (RuntimeException e) {
            // A commit that threw may still have taken effect, so the checker decides.
            LOG.warn(
                    "The local transaction of {} failed; its outcome is unknown",
                    prepared.getMessageId(),
                    e);
        }
        prepared.end(outcome(status));
        return prepared;
    }

    @Override
    public <T> SendResult send(
            Message message, GenericLocalTransactionExecuter<T> executer, Object argument) {
        Function<Message, GenericMessage<T>> reader = payloads.reader(executer.payloadClass());
        LocalTransactionExecuter untyped =
                (sent, passed) -> executer.execute(reader.apply(sent), passed);
        return send(message, untyped, argument);
    }

    @Override
    public TransactionalResult prepare(Message message) {
        return store(message);
    }

    private Prepared store(Message message) {
        return Errors.call(() -> {
            TransactionalProducer producer = running();
            io.waystation.client.Message toSend = messages.toSend(message);
            // Without a checker, a message whose commit is lost would never be delivered.
            checker(toSend.topic());
            SendReceipt half = producer.prepare(toSend);
            message.setMsgID(half.id());
            return MessageMapping.result(new Prepared(producer, half), message.getTopic(), half);
        });
    }

    @Override
    public <T> boolean registerGenericLocalTransactionChecker(
            String topic, GenericLocalTransactionChecker<T> checker) {
        Function<Message, GenericMessage<T>> reader = payloads.reader(checker.payloadClass());
        return registerLocalTransactionChecker(
                topic, message -> checker.check(reader.apply(message)));
    }

    @Override
    public boolean registerLocalTransactionChecker(String topic, LocalTransactionChecker checker) {
        return globalChecker == null
                && checkers.putIfAbsent(namespace.wrap(topic), checker) == null;
    }

    @Override
    public <T> MessageBuilder<T> messageBuilder() {
        return new TypedMessageBuilder<>(payloads);
    }

    /** A half message. If its outcome does not reach the broker, the broker asks the checker. */
    private static final class Prepared extends TransactionalResult {
        private final TransactionalProducer producer;
        private final SendReceipt half;
        private final AtomicReference<TransactionOutcome> decided =
                new AtomicReference<>(TransactionOutcome.UNKNOWN);

        Prepared(TransactionalProducer producer, SendReceipt half) {
            this.producer = producer;
            this.half = half;
        }

        @Override
        public void commit() {
            end(TransactionOutcome.COMMIT);
        }

        @Override
        public void rollback() {
            end(TransactionOutcome.ROLLBACK);
        }

        void end(TransactionOutcome outcome) {
            if (!decided.compareAndSet(TransactionOutcome.UNKNOWN, outcome)
                    && decided.get() != outcome) {
                throw new OMSRuntimeException(
                        "The transaction of "
                                + half.id()
                                + " has already ended with "
                                + decided.get());
            }
            producer.end(half, outcome);
        }
    }
}
