package io.waystation.broker.remoting.jms;

import io.waystation.broker.jms.JmsService;
import io.waystation.broker.jms.request.Caller;
import io.waystation.broker.jms.request.JmsRequest;
import io.waystation.broker.rate.RateLimiter;
import io.waystation.broker.rate.RateLimits;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.route.ClientZones;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.net.AcceptedConnection;
import io.waystation.wire.net.RemotingChannel;

import java.util.Map;

/** Decodes JMS requests and hands them to the {@link JmsService}. Runs on I/O threads. */
public final class JmsProcessor {
    private static final int REQUEST_OVERHEAD_BYTES = 512;

    private final JmsService service;
    private final JmsHome home;
    private final ClientAccess access;
    private final RateLimits limits;
    private final String zone;

    /** Creates the processor of a replica in the given zone. */
    public JmsProcessor(
            JmsService service, JmsHome home, ClientAccess access, RateLimits limits, String zone) {
        this.zone = ClientZones.canonical(zone);
        this.service = service;
        this.home = home;
        this.access = access;
        this.limits = limits;
    }

    public void handle(RemotingChannel channel, RemotingCommand request, JmsOperation operation) {
        if (request.bodyLength() > JmsProtocol.REQUEST_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "The request exceeds " + JmsProtocol.REQUEST_BYTES_MAX + " bytes");
        }
        JmsChannel link = JmsChannel.of(channel, limits);
        if (operation == JmsOperation.CONNECT) {
            String declared = request.optionalText(RouteRequestHeader.ZONE_NAME);
            link.setRemote(declared != null && !ClientZones.canonical(declared).equals(zone));
        }
        String refusal = home.refusal();
        if (refusal != null) {
            channel.respond(request.response(JmsError.RECONNECT.code(), refusal));
            link.close();
            return;
        }
        JmsRequest decoded =
                new JmsRequest(
                        link,
                        caller(channel, request),
                        operation,
                        JmsFields.decodeFrom(request.body().nioBuffer()));
        Map<RateLimiter, Integer> limited = limitsOf(channel, request, link, decoded.fields());
        if (!limited.isEmpty()) {
            decoded.fields().with(JmsField.CREDIT, null);
        }
        if (operation == JmsOperation.OPEN_ACKNOWLEDGEMENTS) {
            link.readAcknowledged();
        }
        int bytes = request.bodyLength() + REQUEST_OVERHEAD_BYTES;
        link.addUnanswered(bytes);
        service.submit(
                decoded,
                bytes,
                new JmsService.Response() {
                    @Override
                    public void succeeded(JmsFields result) {
                        link.addUnanswered(-bytes);
                        if (operation == JmsOperation.DISCONNECT) {
                            // The client fails all requests that are unanswered after this one.
                            link.pacer().flush();
                        }
                        respond(
                                channel,
                                link,
                                limited,
                                request.response(ResponseCode.SUCCESS).withBody(result.encode()));
                    }

                    @Override
                    public void failed(WireException error) {
                        link.addUnanswered(-bytes);
                        channel.respond(JmsError.response(request, error));
                        if (operation == JmsOperation.OPEN_ACKNOWLEDGEMENTS) {
                            link.close();
                        }
                    }
                });
    }

    /** Only a node's own gateway may lift the limits. */
    private static Map<RateLimiter, Integer> limitsOf(
            RemotingChannel channel, RemotingCommand request, JmsChannel link, JmsFields fields) {
        if (fields.is(JmsField.UNLIMITED)
                && channel instanceof AcceptedConnection accepted
                && accepted.isRelayed()) {
            link.pacer().flush();
            return Map.of();
        }
        return link.pacer()
                .received(
                        channel.certificateUser(), request, fields.with(JmsField.UNLIMITED, null));
    }

    private static void respond(
            RemotingChannel channel,
            JmsChannel link,
            Map<RateLimiter, Integer> limited,
            RemotingCommand response) {
        if (limited.isEmpty()) {
            channel.respond(response);
        } else {
            link.pacer().respond(limited, () -> channel.respond(response));
        }
    }

    /** Returns the sender, whose signature or certificate the {@code AccessGate} has verified. */
    private Caller caller(RemotingChannel channel, RemotingCommand request) {
        AccessRules rules = access.rules();
        if (!rules.isOn()) {
            return Caller.UNRESTRICTED;
        }
        String accessKey =
                channel.certificateUser().isEmpty()
                        ? Credentials.accessKeyOf(request)
                        : channel.certificateUser();
        ClientRights user = accessKey == null ? null : rules.users().get(accessKey);
        if (user == null) {
            throw JmsError.SECURITY.exception(
                    access.lockout().orElse("The request is not signed by a client user"));
        }
        return new Caller(user);
    }
}
