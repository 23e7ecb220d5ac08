package io.waystation.internal.access;

import io.waystation.internal.certificate.ClientCertificates;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/** The access to a port without protection: it has no rules, limits or audit log. */
public class OpenAccess implements ClientAccess {
    @Override
    public AccessRules rules() {
        return AccessRules.NONE;
    }

    @Override
    public Optional<String> lockout() {
        return Optional.empty();
    }

    @Override
    public List<RateLimit> rateLimits() {
        return List.of();
    }

    @Override
    public ClientCertificates certificates() {
        return ClientCertificates.off();
    }

    @Override
    public boolean isTrustedProxy(InetAddress peer) {
        return false;
    }

    @Override
    public boolean acceptsSofaMqSignature() {
        return false;
    }

    @Override
    public List<String> otherSecretKeys(String accessKey) {
        return List.of();
    }

    @Override
    public void recordKeyUse(String accessKey, String secretKey, InetSocketAddress client) {}

    @Override
    public void audit(ClientChange change) {}
}
