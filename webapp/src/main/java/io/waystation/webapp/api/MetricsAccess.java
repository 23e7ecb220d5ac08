package io.waystation.webapp.api;

import io.waystation.webapp.proxy.Peer;

import jakarta.servlet.http.HttpServletRequest;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Who may read the metrics without an API token. Immutable.
 *
 * @param isOpenToLoopback whether direct requests from this machine may
 * @param token the setting {@code metrics.token}; empty if there is none
 */
public record MetricsAccess(boolean isOpenToLoopback, String token) {
    boolean admits(HttpServletRequest request) {
        return (isOpenToLoopback && Peer.of(request).kind() == Peer.Kind.LOCAL)
                || hasToken(String.valueOf(request.getHeader("Authorization")));
    }

    boolean hasToken(String authorization) {
        return !token.isEmpty()
                && MessageDigest.isEqual(
                        authorization.getBytes(StandardCharsets.UTF_8),
                        ("Bearer " + token).getBytes(StandardCharsets.UTF_8));
    }

    /** Omits the token, which is a secret. */
    @Override
    public String toString() {
        return "MetricsAccess[isOpenToLoopback=" + isOpenToLoopback + "]";
    }
}
