package io.waystation.broker.acl;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.limits.ClientCompatibility;
import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.spi.text.Text;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;

import java.util.function.BiConsumer;

/**
 * Rejects unauthorized client requests while access control is enabled. While it is disabled, all
 * requests pass, but the gate still records for each heartbeat whether the client would be
 * rejected. Runs on I/O threads.
 */
public final class AccessGate implements RequestHandler {
    private final ClientAccess access;
    private final SeenClients clients;
    private final RequestHandler requests;

    private final BiConsumer<RemotingCommand, RemotingCommand> onRefusal;

    /** Creates a gate that tells a listener of each refused request and its response. */
    public AccessGate(
            ClientAccess access,
            SeenClients clients,
            BiConsumer<RemotingCommand, RemotingCommand> onRefusal,
            RequestHandler requests) {
        this.onRefusal = onRefusal;
        this.access = access;
        this.clients = clients;
        this.requests = requests;
    }

    @Override
    public void handle(RemotingChannel channel, RemotingCommand request) throws Exception {
        AccessRules rules = access.rules();
        ChannelUser sender = ChannelUser.attachTo(channel, access);
        if (!needsCheck(rules, request)) {
            requests.handle(channel, request);
            return;
        }
        String accessKey = RequestSignatures.accessKeyOf(request);
        String certificateUser = channel.certificateUser();
        Text refusal;
        if (accessKey == null) {
            if (!certificateUser.isEmpty()) {
                sender.proved(certificateUser, "");
            }
            refusal = certificateRefusal(rules, certificateUser, request);
        } else if (certificateUser.isEmpty() || certificateUser.equals(accessKey)) {
            refusal = refusal(rules, accessKey, channel, request);
        } else {
            refusal =
                    Text.of(
                            "CERTIFICATE_OTHER_USER",
                            "the client certificate belongs to client user {0}, but the access key"
                                    + " is {1}",
                            certificateUser,
                            Names.printable(accessKey));
        }
        if (!refusal.isEmpty()) {
            refusal = access.lockout().map(Text::plain).orElse(refusal);
        }
        if (request.code() == RequestCode.HEART_BEAT) {
            clients.recordHeartbeat(
                    HeartbeatData.decode(request.bodyBytes()).clientId(),
                    channel.remoteAddress(),
                    accessKey == null ? certificateUser : accessKey,
                    refusal);
        }
        if (refusal.isEmpty() || !rules.isOn()) {
            requests.handle(channel, request);
        } else if (request.code() == RequestCode.CONSUMER_SEND_MSG_BACK) {
            ClientCompatibility.fail(
                    channel, request, ResponseCode.NO_PERMISSION, refusal.toString());
        } else {
            RemotingCommand response =
                    request.response(ResponseCode.NO_PERMISSION, refusal.toString());
            onRefusal.accept(request, response);
            channel.respond(response);
        }
    }

    /** Returns the reason for rejecting a request without keys, or an empty string. */
    private static Text certificateRefusal(
            AccessRules rules, String certificateUser, RemotingCommand request) {
        if (certificateUser.isEmpty()) {
            return Text.of("ACCESS_KEY_MISSING", "the request has no access key");
        }
        ClientRights user = rules.users().get(certificateUser);
        if (user == null) {
            return unknownUser(certificateUser);
        }
        return user.isAdministrator()
                ? Text.EMPTY
                : Text.plain(RequestPermissions.missingPermission(user, request));
    }

    private static boolean needsCheck(AccessRules rules, RemotingCommand request) {
        return rules.isOn()
                || (request.code() == RequestCode.HEART_BEAT && !rules.users().isEmpty());
    }

    /**
     * Returns the reason for rejecting the request, or an empty string if access control allows the
     * request.
     */
    private Text refusal(
            AccessRules rules, String accessKey, RemotingChannel channel, RemotingCommand request) {
        if (RequestSignatures.isSofaMq(request) && !access.acceptsSofaMqSignature()) {
            return Text.of(
                    "SOFAMQ_SIGNATURE_OFF",
                    "the request has SOFAMQ's signature, but the console setting SOFAMQ_SIGNATURE"
                            + " is off");
        }
        ClientRights user = rules.users().get(accessKey);
        if (user == null) {
            return unknownUser(Names.printable(accessKey));
        }
        String secretKey = RequestSignatures.signingKey(user, request, access);
        if (secretKey == null) {
            return Text.of(
                    "SIGNATURE_WRONG",
                    "the request is not signed with the secret key of client user {0}",
                    accessKey);
        }
        ChannelUser.of(channel).proved(accessKey, secretKey);
        if (!secretKey.equals(user.secretKey())) {
            access.recordKeyUse(accessKey, secretKey, channel.remoteAddress());
        }
        return user.isAdministrator()
                ? Text.EMPTY
                : Text.plain(RequestPermissions.missingPermission(user, request));
    }

    private static Text unknownUser(String accessKey) {
        return Text.of("ACCESS_USER_UNKNOWN", "there is no client user {0}", accessKey);
    }
}
