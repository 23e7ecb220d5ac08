package io.waystation.bridge.transfer;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.bridge.home.StateQueue;
import io.waystation.bridge.home.StateRecord;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.ReplyAliases;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.jms.Destination;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.MessageFormatException;
import javax.jms.Queue;
import javax.jms.Session;
import javax.jms.Topic;

/**
 * Routes replies from Waystation to requesters at the remote broker, without state for each
 * request. The reply destination of an inbound message is an {@linkplain ReplyAliases alias} that
 * contains the remote one. It is signed, so that a responder cannot use the bridge's account to
 * reach other destinations. Thread-safe.
 */
final class ReturnAddresses {
    static final String TYPE = "key";

    private static final String ALGORITHM = "HmacSHA256";
    private static final int SIGNATURE_CHARS = 24;

    private final SecretKeySpec key;
    private final String token;

    ReturnAddresses(String secret) {
        key = new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM);
        token = sign("");
    }

    /** Uses the bridge's key, which the first call creates. */
    static ReturnAddresses load(StateQueue state) {
        List<StateRecord> keys = state.inherited(TYPE);
        if (keys.isEmpty()) {
            keys = List.of(StateRecord.of(TYPE, List.of(UUID.randomUUID().toString())));
            state.store(keys);
        }
        return new ReturnAddresses(keys.getFirst().values().getFirst());
    }

    /** Returns the queue in which the replies wait. */
    JmsAddress queue() {
        return ReplyAliases.queue(token);
    }

    JmsAddress aliasOf(Destination remote) throws JMSException {
        String route =
                remote instanceof Queue queue
                        ? "q" + queue.getQueueName()
                        : "t" + ((Topic) remote).getTopicName();
        String name = ReplyAliases.prefix(token) + sign(route) + route;
        if (!JmsAddress.isValidName(name)) {
            throw new MessageFormatException(
                    "The name of the reply destination is too long, or has control characters");
        }
        return new JmsAddress(JmsAddress.Kind.TEMPORARY_QUEUE, name);
    }

    Destination resolve(JmsAddress alias, Session session) throws JMSException {
        String prefix = ReplyAliases.prefix(token);
        String route =
                alias.name()
                        .substring(
                                Math.min(alias.name().length(), prefix.length() + SIGNATURE_CHARS));
        if (route.isEmpty()
                || !MessageDigest.isEqual(
                        alias.name().getBytes(UTF_8),
                        (prefix + sign(route) + route).getBytes(UTF_8))) {
            throw new InvalidDestinationException(
                    "The bridge did not issue this reply destination");
        }
        return route.startsWith("q")
                ? session.createQueue(route.substring(1))
                : session.createTopic(route.substring(1));
    }

    private String sign(String text) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(key);
            return HexFormat.of()
                    .formatHex(mac.doFinal(text.getBytes(UTF_8)), 0, SIGNATURE_CHARS / 2);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
