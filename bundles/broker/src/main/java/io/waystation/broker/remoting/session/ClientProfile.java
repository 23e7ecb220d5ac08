package io.waystation.broker.remoting.session;

import io.waystation.broker.acl.RequestSignatures;
import io.waystation.broker.group.format.Names;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.OpenConnection;
import io.waystation.wire.Language;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerData;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.RemotingChannel;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a client has revealed about itself in its first request and its heartbeats, for the list of
 * connections. Immutable. An empty text is unknown.
 *
 * @param user the client user whose signature or certificate was verified
 * @param declaredZone the zone that the client names itself
 */
public record ClientProfile(
        String protocol,
        String version,
        String clientId,
        String user,
        String declaredZone,
        List<String> groups) {

    private static final int TEXT_CHARS_MAX = 255;

    /** The protocol version of RocketMQ 4.0.0. From there, each patch level takes two numbers. */
    private static final int VERSION_4_0_0 = 213;

    private static final int VERSION_6_0_0 = 613;

    /** The profile of a connection that has not sent a request. */
    private static final ClientProfile SILENT =
            new ClientProfile("remoting", "", "", "", "", List.of());

    /** Marks a connection that has sent a probe. */
    private record Probing() {}

    /** Returns whether a connection has sent probes and nothing else. Thread-safe. */
    public static boolean isProbe(RemotingChannel channel) {
        return channel.attribute(Probing.class) != null
                && channel.attribute(ClientProfile.class) == null;
    }

    /** Returns the profile of a connection. Thread-safe. */
    public static ClientProfile of(RemotingChannel channel) {
        return Objects.requireNonNullElse(channel.attribute(ClientProfile.class), SILENT);
    }

    /**
     * Updates a connection's profile if the request says something new. For any other request this
     * costs one lookup. Call it on the connection's I/O thread.
     */
    public static void observe(
            RemotingChannel channel, RemotingCommand request, ClientAccess access) {
        if (request.code() == WaystationRequestCode.PROBE) {
            channel.attach(Probing.class, new Probing());
            return;
        }
        ClientProfile known = channel.attribute(ClientProfile.class);
        if (known != null
                && request.code() != RequestCode.HEART_BEAT
                && !known.isNewlySignedByNode(request)) {
            return;
        }
        ClientProfile before = known == null ? SILENT : known;
        try {
            channel.attach(ClientProfile.class, before.with(channel, request, access));
        } catch (WireException malformed) {
            // The request's processor reports the error.
            channel.attach(ClientProfile.class, before);
        }
    }

    /** Returns whether the client learns of a new master only when it next polls a name server. */
    public boolean pollsRoutes() {
        return !version.isEmpty() && !version.startsWith("Waystation");
    }

    /** Nodes send no heartbeats, and may have connected before their client user was created. */
    private boolean isNewlySignedByNode(RemotingCommand request) {
        return user.isEmpty()
                && ClientCompatibility.isOwnClient(request)
                && ClientAccess.NODE_USER.equals(RequestSignatures.accessKeyOf(request));
    }

    /** Sets the client id of a JMS connection, which sends no heartbeats of this kind. */
    public static void identify(RemotingChannel channel, String clientId) {
        identify(channel, clientId, List.of());
    }

    /** Sets the client id and groups from a heartbeat that the broker has accepted. */
    static void identify(RemotingChannel channel, HeartbeatData heartbeat) {
        identify(
                channel,
                heartbeat.clientId(),
                Stream.concat(
                                heartbeat.consumers().stream().map(ConsumerData::groupName),
                                heartbeat.producerGroups().stream())
                        // RocketMQ's clients have this producer group for their own use.
                        .filter(group -> !group.equals("CLIENT_INNER_PRODUCER"))
                        .limit(OpenConnection.GROUPS_MAX)
                        .map(ClientProfile::shorten)
                        .toList());
    }

    private static void identify(RemotingChannel channel, String clientId, List<String> groups) {
        ClientProfile known = of(channel);
        channel.attach(
                ClientProfile.class,
                new ClientProfile(
                        known.protocol,
                        known.version,
                        shorten(clientId),
                        known.user,
                        known.declaredZone,
                        groups));
    }

    /** Reads only the header, because access control has not checked the request yet. */
    private ClientProfile with(
            RemotingChannel channel, RemotingCommand request, ClientAccess access) {
        return new ClientProfile(
                protocolOf(request),
                version(request),
                clientId,
                user.equals(RequestSignatures.accessKeyOf(request))
                        ? user
                        : RequestSignatures.verifiedUser(channel, request, access),
                shorten(request.optionalText(RouteRequestHeader.ZONE_NAME, "")),
                groups);
    }

    private String protocolOf(RemotingCommand request) {
        if (request.code() == JmsOperation.OPEN_ACKNOWLEDGEMENTS.code()) {
            return "jms-acknowledgements";
        }
        return opensJmsSocket(request) ? "jms" : protocol;
    }

    private static boolean opensJmsSocket(RemotingCommand request) {
        return request.code() == JmsOperation.CONNECT.code()
                || request.code() == JmsOperation.OPEN_ACKNOWLEDGEMENTS.code();
    }

    private static String version(RemotingCommand request) {
        String own = request.optionalText(WaystationRequestCode.CLIENT_VERSION_FIELD);
        if (own != null) {
            return "Waystation " + Names.printable(own);
        }
        if (ClientCompatibility.isOwnClient(request) || opensJmsSocket(request)) {
            return "Waystation";
        }
        String language = Language.name(request.language());
        if (request.version() < VERSION_4_0_0 || request.version() >= VERSION_6_0_0) {
            return language + " (protocol " + request.version() + ")";
        }
        // The number before a release is its snapshot.
        int digits = 400 + (request.version() - VERSION_4_0_0 + 1) / 2;
        String release = digits / 100 + "." + digits / 10 % 10 + "." + digits % 10;
        // Clients in other languages send the version of the Java client that they imitate.
        return request.language() == Language.JAVA
                ? language + " " + release
                : language + " (protocol " + release + ")";
    }

    private static String shorten(String text) {
        return text.length() <= TEXT_CHARS_MAX ? text : text.substring(0, TEXT_CHARS_MAX) + "…";
    }
}
