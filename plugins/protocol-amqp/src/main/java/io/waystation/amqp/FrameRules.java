package io.waystation.amqp;

import io.waystation.amqp.codec.Descriptor;
import io.waystation.amqp.codec.Value;

import org.apache.qpid.protonj2.engine.Endpoint;
import org.apache.qpid.protonj2.engine.Link;
import org.apache.qpid.protonj2.engine.Session;
import org.apache.qpid.protonj2.engine.exceptions.ProtocolViolationException;
import org.apache.qpid.protonj2.engine.impl.ProtonLink;
import org.apache.qpid.protonj2.engine.impl.ProtonLinkCreditState;
import org.apache.qpid.protonj2.engine.impl.ProtonSession;
import org.apache.qpid.protonj2.types.transport.AmqpError;
import org.apache.qpid.protonj2.types.transport.ErrorCondition;
import org.apache.qpid.protonj2.types.transport.SessionError;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Applies the rules of AMQP 1.0, section 2.7, that the library does not. It would drop some of
 * these frames silently, and their client would wait forever. A violation that ends the connection
 * is thrown.
 */
final class FrameRules {
    private static final int FRAME_BYTES_MIN = 512;

    private final Map<Integer, Channel> channels = new HashMap<>();

    /** The first transfers of the incomplete deliveries. */
    private final Map<Link<?>, First> incomplete = new HashMap<>();

    /** The session or link that the latest frame has opened. */
    private @Nullable Endpoint<?> opened;

    private record Channel(Session session, Map<Long, Link<?>> links) {}

    private record First(int tagHash, long format) {}

    void onOpened(Endpoint<?> endpoint) {
        opened = endpoint;
    }

    /** Passes a frame on to the library, unless it is refused or its session has failed. */
    void apply(int number, Value performative, Runnable library) {
        Descriptor type = performative.descriptor();
        Channel channel = channels.get(number);
        opened = null;
        if (type == Descriptor.OPEN) {
            checkOpen(number, performative.described().fields(5));
            library.run();
        } else if (channel == null || type == Descriptor.BEGIN || type == Descriptor.CLOSE) {
            library.run();
            if (opened instanceof Session session) {
                channels.put(number, new Channel(session, new HashMap<>()));
            }
        } else if (type == Descriptor.END) {
            channels.remove(number);
            channel.links.values().forEach(incomplete::remove);
            library.run();
        } else if (channel.session.isLocallyOpen()) {
            switch (type) {
                case ATTACH -> attach(channel, performative.described().fields(10), library);
                case FLOW -> flow(channel, performative.described().fields(10), library);
                case TRANSFER -> transfer(channel, performative.described().fields(10), library);
                case DETACH -> detach(channel, performative.described().fields(1)[0], library);
                default -> library.run();
            }
        }
    }

    private static void checkOpen(int channel, Value[] fields) {
        if (channel != 0) {
            throw new ProtocolViolationException("An open must be sent on channel 0");
        }
        long idleMs = fields[4].number(0);
        require(!fields[0].isNull(), "An open needs a container-id");
        require(
                fields[2].number(FRAME_BYTES_MIN) >= FRAME_BYTES_MIN,
                "The max-frame-size must be at least " + FRAME_BYTES_MIN);
        require(
                idleMs == 0 || idleMs >= Transport.IDLE_MS_MIN,
                "The idle-time-out must be at least " + Transport.IDLE_MS_MIN + " ms");
    }

    private void attach(Channel channel, Value[] fields, Runnable library) {
        long handle = fields[1].number(-1);
        if (channel.links.containsKey(handle)) {
            throw new ProtocolViolationException(
                    SessionError.HANDLE_IN_USE, "The handle " + handle + " is in use");
        } else if (fields[7].count() > 0) {
            throw Errors.unsupported("Link resumption");
        }
        require(
                fields[2].isTrue() || !fields[9].isNull(),
                "A sender's attach needs an initial-delivery-count");
        library.run();
        if (opened instanceof Link<?> link) {
            channel.links.put(handle, link);
        }
    }

    private void flow(Channel channel, Value[] fields, Runnable library) {
        Link<?> link = fields[4].isNull() ? null : find(channel, fields[4]);
        if (channel.session.isLocallyOpen()) {
            library.run();
            if (link != null && link.isLocallyOpen() && fields[9].isTrue()) {
                echo(link);
            }
        }
    }

    /** The library checks the delivery ids. */
    private void transfer(Channel channel, Value[] fields, Runnable library) {
        Link<?> link = find(channel, fields[0]);
        if (link == null) {
            return;
        } else if (link.isSender()) {
            throw new ProtocolViolationException(
                    "A transfer was sent on a link on which the client receives");
        } else if (fields[8].isTrue()) {
            throw Errors.unsupported("Link resumption");
        }
        Value tag = fields[2];
        First first = incomplete.remove(link);
        if (first == null) {
            require(!tag.isNull(), "The first transfer of a delivery needs a delivery-tag");
            first = new First(Arrays.hashCode(tag.binary()), fields[3].number(0));
        } else {
            require(
                    (tag.isNull() || Arrays.hashCode(tag.binary()) == first.tagHash)
                            && fields[3].number(first.format) == first.format,
                    "The transfers of a delivery must have one delivery-tag and message-format");
        }
        if (fields[5].isTrue() && !fields[9].isTrue()) {
            incomplete.put(link, first);
        }
        library.run();
    }

    private void detach(Channel channel, Value handle, Runnable library) {
        if (find(channel, handle) != null) {
            incomplete.remove(channel.links.remove(handle.number(-1)));
            library.run();
        }
    }

    /** Returns the link with a handle, or ends the session. */
    private static @Nullable Link<?> find(Channel channel, Value handle) {
        require(!handle.isNull(), "The frame needs a handle");
        Link<?> link = channel.links.get(handle.number(-1));
        if (link == null) {
            String reason = "No link has the handle " + handle.number(-1);
            channel.session
                    .setCondition(new ErrorCondition(SessionError.UNATTACHED_HANDLE, reason))
                    .close();
        }
        return link;
    }

    /** The library has no public method that writes a link's state. */
    private static void echo(Link<?> link) {
        try {
            // A flow that has crossed transfers leaves a negative credit.
            if (link.getCredit() < 0) {
                method(ProtonLinkCreditState.class, "clearCredit")
                        .invoke(method(ProtonLink.class, "getCreditState").invoke(link));
            }
            method(ProtonSession.class, "writeFlow", ProtonLink.class)
                    .invoke(link.getSession(), link);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("The state of the link could not be sent", e);
        }
    }

    private static Method method(Class<?> owner, String name, Class<?>... parameters)
            throws NoSuchMethodException {
        Method method = owner.getDeclaredMethod(name, parameters);
        method.setAccessible(true);
        return method;
    }

    private static void require(boolean holds, String rule) {
        if (!holds) {
            throw new ProtocolViolationException(AmqpError.INVALID_FIELD, rule);
        }
    }
}
