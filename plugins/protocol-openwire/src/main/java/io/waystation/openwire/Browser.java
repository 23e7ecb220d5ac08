package io.waystation.openwire;

import io.waystation.openwire.message.Addresses;
import io.waystation.openwire.message.Messages;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueDelivery;

import org.apache.activemq.command.ConsumerInfo;
import org.apache.activemq.command.MessageAck;
import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;

/** Dispatches the pages of a queue as the client makes room for them, and then marks the end. */
@SuppressWarnings("FutureReturnValueIgnored")
final class Browser implements Reader {
    private final Client client;
    private final ConsumerInfo info;
    private final QueueAddress queue;
    private final Deque<QueueDelivery> page = new ArrayDeque<>();
    private final CompletionStage<Void> opened;
    private OptionalLong next = OptionalLong.empty();
    private long credit;
    private boolean isWaiting;
    private boolean hasEnded;

    Browser(Client client, ConsumerInfo info) {
        this.client = client;
        this.info = info;
        queue = Addresses.of(info.getDestination());
        if (info.getDestination().isComposite() || info.getDestination().isPattern()) {
            throw new ProtocolException(
                    ProtocolException.Reason.DESTINATION_INVALID, "A browser needs a single queue");
        }
        credit = Math.max(1, info.getPrefetchSize());
        opened = readPage();
    }

    @Override
    public CompletionStage<Void> opened() {
        return opened;
    }

    @Override
    public @Nullable QueueAddress consumed() {
        return null;
    }

    @Override
    public CompletionStage<Void> acknowledge(MessageAck ack, @Nullable Work work) {
        credit += Math.max(0, ack.getMessageCount());
        proceed();
        return Client.DONE;
    }

    @Override
    public void pull(long timeoutMs) {
        credit = Math.max(credit, 1);
        proceed();
    }

    @Override
    public void setPrefetch(int messages) {
        credit = Math.max(credit, messages);
        proceed();
    }

    @Override
    public CompletionStage<Void> close(long lastSeenId) {
        hasEnded = true;
        return Client.DONE;
    }

    private CompletionStage<Void> readPage() {
        isWaiting = true;
        return client.queues()
                .browse(queue, Objects.requireNonNullElse(info.getSelector(), ""), next)
                .thenAccept(read -> {
                    page.addAll(read.messages());
                    next = read.next();
                    isWaiting = false;
                    proceed();
                });
    }

    private void proceed() {
        if (isWaiting || hasEnded) {
            return;
        }
        try {
            for (; credit > 0 && !page.isEmpty(); credit--) {
                QueueDelivery browsed = page.remove();
                client.dispatch(info, Messages.encode(browsed, queue), browsed);
            }
        } catch (ProtocolException e) {
            fail(e);
            return;
        }
        if (page.isEmpty() && next.isEmpty()) {
            end();
        } else if (page.isEmpty()) {
            isWaiting = true;
            client.outgoing()
                    .whenWritable(() ->
                            readPage()
                                    .exceptionally(thrown -> {
                                        fail(Errors.refusalOf(thrown));
                                        return null;
                                    }));
        }
    }

    private void fail(ProtocolException cause) {
        client.outgoing()
                .report(
                        Errors.forJms(
                                new ProtocolException(
                                        cause.reason(),
                                        "Browsing "
                                                + queue.name()
                                                + " ended early: "
                                                + cause.getMessage())));
        end();
    }

    private void end() {
        hasEnded = true;
        client.outgoing().dispatch(info, null);
    }
}
