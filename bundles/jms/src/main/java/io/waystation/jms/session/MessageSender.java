package io.waystation.jms.session;

import io.waystation.jms.destination.ParsedDestination;
import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.jms.link.BrokerLink;
import io.waystation.jms.link.Waiting;
import io.waystation.jms.message.MessageCodec;
import io.waystation.jms.message.WaystationMessage;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.VendorSchedule;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

import javax.jms.CompletionListener;
import javax.jms.DeliveryMode;
import javax.jms.Destination;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageFormatException;

/** Sets the headers of a session's outgoing messages, checks their size and sends them. */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class MessageSender {

    /** Limits the headers of all copies for a composite destination, which share one request. */
    private static final int COPIED_HEADER_BYTES_MAX = 2 << 20;

    private final WaystationConnection connection;
    private final BrokerLink link;
    private final SessionWork work;
    private final AsyncSends asyncSends;

    MessageSender(WaystationConnection connection, SessionWork work, AsyncSends asyncSends) {
        this.connection = connection;
        this.work = work;
        this.asyncSends = asyncSends;
        link = connection.link;
    }

    /**
     * Sends a message. If there is no completion listener, waits until the message has been stored
     * or added to the transaction, unless it is non-persistent and has credit, or the URL says not
     * to.
     */
    void send(
            Destination destination,
            @Nullable Message message,
            SendOptions options,
            @Nullable CompletionListener completion)
            throws JMSException {
        ParsedDestination parsed = connection.syntax.parse(destination);
        List<JmsAddress> targets = parsed.targets();
        if (message == null) {
            throw new MessageFormatException("The message must not be null");
        }
        if (work.isTransacted()) {
            for (JmsAddress target : targets) {
                connection.destinations.verify(target);
            }
        }
        JmsFields envelope = envelope(message, destination, parsed, options);
        Waiting waiting = completion == null ? waitingFor(message) : Waiting.NEVER;
        if (waiting == Waiting.IF_NEEDED) {
            throwFailureOnCredit();
        }
        byte[] body = envelope.get(JmsField.BODY, new byte[0]);
        checkSize("body", body.length, JmsProtocol.BODY_BYTES_MAX);
        if (body.length > JmsProtocol.CHUNK_BYTES_MAX / targets.size()) {
            sendInChunks(message, envelope, body, targets);
            if (completion != null) {
                asyncSends.add(() -> {}, body.length, message, completion);
            }
            return;
        }
        List<byte[]> copies = new ArrayList<>(targets.size());
        for (JmsAddress target : targets) {
            JmsFields addressed = MessageCodec.address(envelope, message, target);
            copies.add(encode(addressed, body.length, targets.size()));
        }
        submit(message, copies, targets, waiting, completion);
    }

    /** Persistent sends are spared, because a pool may have lent the session to unrelated code. */
    private void throwFailureOnCredit() throws JMSException {
        if (work.credit.hasFailure() && !asyncSends.isInListener()) {
            // One exception then stands for all sends that were unconfirmed.
            asyncSends.awaitBefore("send");
            work.credit.throwFailure();
        }
    }

    private void submit(
            Message message,
            List<byte[]> copies,
            List<JmsAddress> targets,
            Waiting waiting,
            @Nullable CompletionListener completion)
            throws JMSException {
        SendCredit.Claim claim =
                waiting == Waiting.IF_NEEDED && mayUseCredit(targets)
                        ? work.credit.claim(targets.get(0))
                        : null;
        boolean isCredited = claim != null && claim.isCovered;
        boolean awaits = waiting != Waiting.NEVER && !isCredited;
        JmsExceptions.Action confirmation = work.send(copies, mayBuffer(targets), awaits, claim);
        if (awaits || work.isTransacted()) {
            confirmation.run();
            confirmation = () -> {};
        }
        int bytes = copies.get(0).length * copies.size();
        // The application may reuse the message, which then has another id.
        String id = message.getJMSMessageID();
        if (completion != null) {
            asyncSends.add(counted(confirmation), bytes, message, completion);
        } else if (isCredited) {
            asyncSends.add(confirmation, bytes, () -> {}, e -> work.credit.fail(id, e));
        } else if (!awaits) {
            asyncSends.add(
                    counted(confirmation),
                    bytes,
                    () -> {},
                    e -> connection.lateFailures.add("The send of " + id, e));
        }
    }

    /**
     * A send to a temporary destination is not buffered until the commit. If the destination's
     * owner has disconnected, only this send then fails, not the whole transaction.
     */
    private boolean mayBuffer(List<JmsAddress> targets) {
        return work.isTransacted() && targets.stream().noneMatch(JmsAddress::isTemporary);
    }

    private Waiting waitingFor(Message stamped) throws JMSException {
        return work.isTransacted() || stamped.getJMSDeliveryMode() == DeliveryMode.PERSISTENT
                ? Waiting.ALWAYS
                : connection.url.nonPersistentSends();
    }

    private boolean mayUseCredit(List<JmsAddress> targets) {
        return targets.size() == 1
                && link.isConnected()
                && !asyncSends.isInListener()
                && !ReceivingThreads.includeCurrent();
    }

    private JmsExceptions.Action counted(JmsExceptions.Action confirmation) {
        connection.unawaitedSends.incrementAndGet();
        return () -> {
            try {
                confirmation.run();
            } finally {
                connection.unawaitedSends.decrementAndGet();
            }
        };
    }

    /** Sets a message's headers, and returns its envelope for the destination's first target. */
    private JmsFields envelope(
            Message message,
            Destination destination,
            ParsedDestination parsed,
            SendOptions ofProducer)
            throws JMSException {
        WaystationMessage own = MessageCodec.adopt(message);
        SendOptions options =
                ScheduleProperties.apply(own, ofProducer.overriddenBy(parsed.options()));
        stamp(own, message, destination, options);
        Destination replyTo = own.getJMSReplyTo();
        JmsFields envelope =
                MessageCodec.encode(own, parsed.targets().get(0), options.getDeliveryDelay() > 0)
                        .with(
                                JmsField.REPLY_TO,
                                replyTo == null ? null : connection.syntax.parse(replyTo).joined());
        if (envelope.has(JmsField.PROPERTIES)) {
            VendorSchedule.removeDelays(envelope.get(JmsField.PROPERTIES));
        }
        return envelope;
    }

    /**
     * Sets the provider-assigned headers on the message to send and, if that is a copy of another
     * provider's message, on the original too.
     */
    private void stamp(
            WaystationMessage own, Message message, Destination destination, SendOptions options)
            throws JMSException {
        String id = "ID:" + link.id() + ':' + link.nextNumber();
        long nowMs = System.currentTimeMillis();
        options.applyTo(own, nowMs);
        own.setJMSMessageID(id);
        own.setJMSDestination(destination);
        if (own != message) {
            options.applyTo(message, nowMs);
            message.setJMSMessageID(id);
            try {
                message.setJMSDestination(destination);
            } catch (JMSException | ClassCastException ignored) {
                // Ignore the failure. Some JMS providers do not accept a Waystation destination as
                // a header of their messages. This is harmless, because the copy that is sent has
                // the header.
            }
        }
    }

    /** Uploads the body for each target, and then sends all envelopes in one request. */
    private void sendInChunks(
            Message message, JmsFields envelope, byte[] body, List<JmsAddress> targets)
            throws JMSException {
        envelope.with(JmsField.BODY, null).with(JmsField.BODY_LENGTH, body.length);
        List<byte[]> copies = new ArrayList<>();
        List<JmsFields> uploads = new ArrayList<>();
        try {
            for (JmsAddress target : targets) {
                long number = link.nextNumber();
                MessageCodec.address(envelope, message, target).with(JmsField.UPLOAD, number);
                copies.add(encode(envelope, 0, targets.size()));
                JmsFields upload =
                        new JmsFields()
                                .with(JmsField.DESTINATION, target)
                                .with(JmsField.UPLOAD, number);
                uploads.add(upload);
                for (int from = 0; from < body.length; from += JmsProtocol.CHUNK_BYTES_MAX) {
                    int to = Math.min(body.length, from + JmsProtocol.CHUNK_BYTES_MAX);
                    link.call(
                            JmsOperation.WRITE_CHUNK,
                            upload.with(JmsField.BODY, Arrays.copyOfRange(body, from, to)));
                }
                upload.with(JmsField.BODY, null);
            }
            work.send(copies, false, true, null).run();
        } catch (JMSException e) {
            // Tell the broker to discard the partial uploads, by sending chunks without a body.
            uploads.forEach(upload ->
                    link.submit(JmsOperation.WRITE_CHUNK, upload.with(JmsField.BODY, null)));
            throw e;
        }
    }

    private static byte[] encode(JmsFields envelope, int bodyBytes, int copies)
            throws JMSException {
        byte[] encoded = envelope.encode();
        checkSize(
                "headers and properties",
                encoded.length - bodyBytes,
                Math.min(JmsProtocol.HEADER_BYTES_MAX, COPIED_HEADER_BYTES_MAX / copies));
        return encoded;
    }

    private static void checkSize(String part, int bytes, int max) throws JMSException {
        if (bytes > max) {
            String problem = bytes + " bytes of " + part + " exceed the limit of " + max;
            throw BrokerErrors.toException(
                    JmsError.LIMIT_EXCEEDED.exception("The message is too large: " + problem));
        }
    }
}
