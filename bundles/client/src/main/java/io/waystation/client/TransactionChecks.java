package io.waystation.client;

import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.Serialization;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.message.StoredMessage;
import io.waystation.wire.net.RemotingChannel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * What brokers ask a producer group about its transactions: the listener is asked on threads of its
 * own, and the answer goes back on the connection that the question came on.
 */
final class TransactionChecks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    /** Questions that wait; the broker repeats what is beyond. */
    private static final int WAITING_MAX = 2_000;

    private static final int THREADS = 2;
    private static final int IDLE_S = 10;

    private final ClientCore core;
    private final String group;
    private final TransactionListener listener;
    private final ThreadPoolExecutor threads;

    TransactionChecks(ClientCore core, String group, TransactionListener listener) {
        this.core = core;
        this.group = group;
        this.listener = listener;
        threads =
                new ThreadPoolExecutor(
                        THREADS,
                        THREADS,
                        IDLE_S,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(WAITING_MAX),
                        ClientCore.threads("waystation-check-" + group),
                        new ThreadPoolExecutor.DiscardPolicy());
        threads.allowCoreThreadTimeOut(true);
        core.membership().answerChecks(group, this);
    }

    /** On an I/O thread. */
    void asked(RemotingChannel channel, RemotingCommand question, StoredMessage message) {
        MessageQueue queue =
                new MessageQueue(
                        message.topic(),
                        String.valueOf(question.optionalText("bname")),
                        message.queueId());
        ReceivedMessage half = new ReceivedMessage(message, queue);
        RemotingCommand answer =
                RemotingCommand.request(RequestCode.END_TRANSACTION, Serialization.BINARY)
                        .add("topic", message.topic())
                        .add("producerGroup", group)
                        .add("tranStateTableOffset", question.requiredLong("tranStateTableOffset"))
                        .add("commitLogOffset", question.requiredLong("commitLogOffset"))
                        .add("fromTransactionCheck", true)
                        .add("msgId", half.id())
                        .add("transactionId", half.id())
                        .add("bname", queue.brokerName());
        threads.execute(() -> answer(channel, answer, half));
    }

    private void answer(RemotingChannel channel, RemotingCommand answer, ReceivedMessage half) {
        TransactionOutcome outcome = TransactionOutcome.UNKNOWN;
        try {
            outcome = listener.check(half);
        } catch (Exception e) {
            LOG.warn("failed to report the transaction outcome of {}", half, e);
        }
        channel.sendOneWay(answer.add("commitOrRollback", outcome.wireCode()));
    }

    @Override
    public void close() {
        core.membership().answerNoChecks(group);
        threads.shutdownNow();
    }
}
