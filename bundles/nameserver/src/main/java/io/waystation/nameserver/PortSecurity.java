package io.waystation.nameserver;

import io.waystation.spi.access.AccessRules;
import io.waystation.spi.access.ClientAccess;
import io.waystation.spi.access.ClientRights;
import io.waystation.spi.tls.NodeTls;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.TlsOptions;

import java.util.Set;

/**
 * The TLS and access control settings of a name server's port. Route lookups need no
 * authentication, because some clients never sign them.
 */
record PortSecurity(NodeTls tls, ClientAccess access) {
    static final PortSecurity NONE = new PortSecurity(NodeTls.disabled(), () -> AccessRules.NONE);

    private static final Set<Integer> CHANGES =
            Set.of(
                    RequestCode.WIPE_WRITE_PERM_OF_BROKER,
                    RequestCode.ADD_WRITE_PERM_OF_BROKER,
                    RequestCode.DELETE_TOPIC_IN_NAMESRV,
                    RequestCode.PUT_KV_CONFIG,
                    RequestCode.DELETE_KV_CONFIG,
                    RequestCode.UPDATE_NAMESRV_CONFIG);

    RemotingOptions options() {
        return new RemotingOptions()
                .tls(TlsOptions.dynamic(tls::isEnabled, tls::isEnforced, tls::context));
    }

    /**
     * Wraps a handler with an authorization check. While access control is enabled, a request that
     * changes state is rejected unless an administrator signed it.
     */
    RequestHandler guard(RequestHandler requests) {
        return (channel, request) -> {
            AccessRules rules = access.rules();
            if (rules.isOn()
                    && CHANGES.contains(request.code())
                    && !isFromAdministrator(request, rules)) {
                channel.respond(
                        request.response(
                                ResponseCode.NO_PERMISSION,
                                "changes on the name server require the keys of an administrator"));
            } else {
                requests.handle(channel, request);
            }
        };
    }

    private static boolean isFromAdministrator(RemotingCommand request, AccessRules rules) {
        String accessKey = Credentials.accessKeyOf(request);
        ClientRights user = accessKey == null ? null : rules.users().get(accessKey);
        return user != null
                && user.isAdministrator()
                && new Credentials(user.accessKey(), user.secretKey()).haveSigned(request);
    }
}
