package io.waystation.openmessaging;

import io.openmessaging.api.Message;
import io.openmessaging.api.OnExceptionContext;
import io.openmessaging.api.Producer;
import io.openmessaging.api.SendCallback;
import io.openmessaging.api.SendResult;
import io.openmessaging.api.exception.OMSRuntimeException;
import io.waystation.client.SendReceipt;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;

/** The synchronous, asynchronous and one-way producer. Thread-safe. */
@SuppressWarnings("FutureReturnValueIgnored")
public final class PlainProducer extends DirectProducer implements Producer {
    private static final Logger LOG = LoggerFactory.getLogger(Producer.class);

    private volatile @Nullable ExecutorService callbacks;

    PlainProducer(DriverSettings settings) {
        super(settings);
    }

    @Override
    public SendResult send(Message message) {
        return sendAndWait(message);
    }

    @Override
    public void sendOneway(Message message) {
        String topic = message.getTopic();
        enqueue(message)
                .whenComplete((receipt, failure) -> {
                    if (failure != null) {
                        LOG.warn("A one-way send to {} failed: {}", topic, failure.getMessage());
                    }
                });
    }

    @Override
    public void sendAsync(Message message, SendCallback callback) {
        CompletableFuture<SendReceipt> sent = enqueue(message);
        // Copy the topic and id now, because the application may reuse the message.
        OnExceptionContext context = new OnExceptionContext();
        context.setTopic(message.getTopic());
        context.setMessageId(message.getMsgID());
        sent.whenComplete(
                (receipt, failure) -> execute(() -> report(context, receipt, failure, callback)));
    }

    private CompletableFuture<SendReceipt> enqueue(Message message) {
        return Errors.call(() -> running().sendAsync(messages.toSend(message), message::setMsgID));
    }

    private static void report(
            OnExceptionContext context,
            SendReceipt receipt,
            @Nullable Throwable failure,
            SendCallback callback) {
        SendResult result;
        try {
            if (failure != null) {
                throw Errors.of(failure);
            }
            result = MessageMapping.result(new SendResult(), context.getTopic(), receipt);
        } catch (OMSRuntimeException e) {
            context.setException(e);
            callback.onException(context);
            return;
        }
        callback.onSuccess(result);
    }

    /**
     * Runs a callback on the application's executor, or on this thread if there is none or it is
     * full.
     */
    private void execute(Runnable callback) {
        Runnable logged =
                () -> {
                    try {
                        callback.run();
                    } catch (RuntimeException e) {
                        LOG.warn("A send callback failed", e);
                    }
                };
        ExecutorService executor = callbacks;
        if (executor == null) {
            logged.run();
            return;
        }
        try {
            executor.execute(logged);
        } catch (RejectedExecutionException e) {
            logged.run();
        }
    }

    @Override
    public void setCallbackExecutor(ExecutorService executor) {
        callbacks = executor;
    }
}
