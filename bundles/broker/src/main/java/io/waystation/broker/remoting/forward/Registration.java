package io.waystation.broker.remoting.forward;

import io.waystation.broker.acl.RequestSignatures;
import io.waystation.broker.remoting.session.ClientProfile;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.body.HeartbeatData;
import io.waystation.wire.header.SendRequestHeader;
import io.waystation.wire.message.HostAddress;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What a master must know about a client to contact it, and the means to act as the client's user.
 * Thread-safe.
 */
final class Registration {
    /** A client with a larger heartbeat is unknown to a new master until it sends the next one. */
    private static final int HEARTBEAT_BYTES_MAX = 256 << 10;

    private static final int PRODUCER_GROUPS_MAX = 64;

    private final RemotingChannel client;
    private final ClientAccess access;

    /** The groups that have sent half messages or requests since the last heartbeat. */
    private final Set<String> producerGroups = new HashSet<>();

    private String requesterId = "";
    private @Nullable RemotingCommand heartbeat;

    Registration(RemotingChannel client, ClientAccess access) {
        this.client = client;
        this.access = access;
    }

    /** Records a heartbeat or an unregistration, whose body must not be pooled. */
    synchronized void update(RemotingCommand request) {
        boolean isKept =
                request.code() == RequestCode.HEART_BEAT
                        && request.bodyLength() <= HEARTBEAT_BYTES_MAX;
        heartbeat = isKept ? request : null;
        producerGroups.clear();
    }

    /** Records a producer, whose first heartbeat can follow its first send by 30 s. */
    synchronized void addProducer(String group, @Nullable String replyTo) {
        if (producerGroups.size() < PRODUCER_GROUPS_MAX) {
            producerGroups.add(group);
        }
        if (replyTo != null) {
            requesterId = replyTo;
        }
    }

    /** Returns whether the client may be waiting for a reply or a transaction check. */
    synchronized boolean expectsCallback() {
        return !requesterId.isEmpty() || !producerGroups.isEmpty();
    }

    synchronized boolean isEmpty() {
        return heartbeat == null && producerGroups.isEmpty();
    }

    /** Sends the heartbeats that register the client. */
    synchronized void sendTo(RemotingChannel master) {
        if (!producerGroups.isEmpty()) {
            master.sendOneWay(producerHeartbeat());
        }
        if (heartbeat != null) {
            master.sendOneWay(heartbeat);
        }
    }

    private RemotingCommand producerHeartbeat() {
        ClientProfile profile = ClientProfile.of(client);
        String id =
                Stream.of(requesterId, profile.clientId())
                        .filter(each -> !each.isEmpty())
                        .findFirst()
                        .orElse(HostAddress.of(client.remoteAddress()).toString());
        RemotingCommand request =
                RemotingCommand.request(RequestCode.HEART_BEAT)
                        .withRemark(SendRequestHeader.FOR_MASTER)
                        .withBody(
                                new HeartbeatData(id, List.copyOf(producerGroups), List.of())
                                        .encode());
        signAs(profile.user(), request);
        return request;
    }

    /** Signs for a client that has only a certificate, because the master cannot see that. */
    void signForCertificate(RemotingCommand request) {
        if (RequestSignatures.accessKeyOf(request) == null) {
            signAs(client.certificateUser(), request);
        }
    }

    /** Signs a request as the user of another one, if access control has verified that user. */
    void signLike(RemotingCommand admitted, RemotingCommand request) {
        if (access.rules().isOn()) {
            String accessKey = RequestSignatures.accessKeyOf(admitted);
            signAs(accessKey == null ? client.certificateUser() : accessKey, request);
        }
    }

    private void signAs(String verifiedUser, RemotingCommand request) {
        ClientRights user = access.rules().users().get(verifiedUser);
        if (user != null) {
            new Credentials(user.accessKey(), user.secretKey()).sign(request);
        }
    }
}
