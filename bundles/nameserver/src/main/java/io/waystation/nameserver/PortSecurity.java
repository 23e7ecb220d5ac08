package io.waystation.nameserver;

import io.waystation.internal.access.AccessRules;
import io.waystation.internal.access.ClientAccess;
import io.waystation.internal.access.ClientRights;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.tls.NodeTls;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.TlsOptions;

import java.util.Set;

/**
 * The TLS and access control settings of a name server's port. Route lookups need no access keys,
 * because some clients never sign them.
 */
record PortSecurity(NodeTls tls, ClientAccess access) {
    static final PortSecurity NONE = new PortSecurity(NodeTls.disabled(), new OpenAccess());

    private static final Set<Integer> ROUTE_LOOKUPS =
            Set.of(RequestCode.GET_ROUTEINFO_BY_TOPIC, RequestCode.GET_BROKER_CLUSTER_INFO);

    RemotingOptions options() {
        ClientCertificates certificates = access.certificates();
        return new RemotingOptions()
                .tls(
                        TlsOptions.dynamic(tls::isEnabled, tls::isEnforced, tls::context)
                                .requestingCertificates(() -> certificates.serverContext(tls)))
                .trustedProxies(access::isTrustedProxy)
                .peerChecks(
                        (_, engine) -> certificates.check(engine)::authenticate,
                        certificates::onChange);
    }

    /** Returns the options of the name server's own connections to brokers. */
    RemotingOptions clientOptions() {
        return new RemotingOptions()
                .tls(
                        TlsOptions.dynamic(
                                tls::isEnabled,
                                tls::isEnforced,
                                () -> access.certificates().clientContext(tls)));
    }

    /**
     * Wraps a handler with an authorization check. While access control is enabled, any request but
     * a route lookup is rejected unless it has the keys or the certificate of an administrator.
     */
    RequestHandler guard(RequestHandler requests) {
        return (channel, request) -> {
            AccessRules rules = access.rules();
            if (rules.isOn()
                    && !ROUTE_LOOKUPS.contains(request.code())
                    && !isAllowed(channel, request, rules)) {
                channel.respond(
                        request.response(
                                ResponseCode.NO_PERMISSION,
                                access.lockout()
                                        .orElse(
                                                "requests other than route lookups require the keys"
                                                        + " of an administrator")));
            } else {
                requests.handle(channel, request);
            }
        };
    }

    /** Keys and a certificate that are both present must belong to the same user. */
    private boolean isAllowed(RemotingChannel channel, RemotingCommand request, AccessRules rules) {
        String certificateUser = channel.certificateUser();
        String accessKey = Credentials.accessKeyOf(request);
        if (accessKey == null) {
            ClientRights user = rules.users().get(certificateUser);
            return user != null && user.isAdministrator();
        }
        return (certificateUser.isEmpty() || certificateUser.equals(accessKey))
                && isFromAdministrator(channel, request, rules);
    }

    private boolean isFromAdministrator(
            RemotingChannel channel, RemotingCommand request, AccessRules rules) {
        String accessKey = Credentials.accessKeyOf(request);
        ClientRights user = accessKey == null ? null : rules.users().get(accessKey);
        if (user == null || !user.isAdministrator()) {
            return false;
        }
        if (new Credentials(user.accessKey(), user.secretKey()).haveSigned(request)) {
            return true;
        }
        for (String secretKey : access.otherSecretKeys(user.accessKey())) {
            if (new Credentials(user.accessKey(), secretKey).haveSigned(request)) {
                access.recordKeyUse(user.accessKey(), secretKey, channel.remoteAddress());
                return true;
            }
        }
        return false;
    }
}
