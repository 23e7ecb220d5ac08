package io.waystation.management.security.oidc;

import com.nimbusds.jwt.JWT;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.RefreshTokenGrant;
import com.nimbusds.oauth2.sdk.id.ClientID;
import com.nimbusds.oauth2.sdk.token.RefreshToken;
import com.nimbusds.openid.connect.sdk.LogoutRequest;
import com.nimbusds.openid.connect.sdk.token.OIDCTokens;

import io.waystation.management.core.auth.ExternalIdentity;
import io.waystation.management.core.auth.ExternalSignIn;
import io.waystation.management.core.auth.Grant;
import io.waystation.management.security.oidc.OidcException.Kind;
import io.waystation.management.security.oidc.SignInAttempts.Attempt;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * A console user's session at the provider. It confirms the user and their role by redeeming the
 * refresh token. The tokens stay in this node's memory. Thread-safe.
 */
public final class OidcSession {
    private static final Logger LOG = LoggerFactory.getLogger(OidcSession.class);

    /** Providers and proxies refuse long URLs, and an ID token grows with its groups. */
    private static final int HINT_CHARS_MAX = 6_000;

    private final Supplier<Optional<OidcClient>> clients;
    private final OidcSettings signedInWith;
    private final ExternalIdentity identity;
    private final URI redirectUri;
    private final @Nullable URI endSessionEndpoint;
    private volatile RefreshToken refreshToken;
    private volatile JWT idToken;

    /**
     * Redeems an authorization code and verifies the user.
     *
     * @param clients supplies the client with the current settings, or empty once turned off
     */
    OidcSession(
            OidcClient client,
            Attempt attempt,
            String code,
            Supplier<Optional<OidcClient>> clients) {
        this.clients = clients;
        signedInWith = client.settings();
        redirectUri = attempt.redirectUri();
        endSessionEndpoint = client.discovery().metadata().getEndSessionEndpointURI();
        OIDCTokens tokens =
                client.redeem(
                        new AuthorizationCodeGrant(
                                new AuthorizationCode(code), redirectUri, attempt.verifier()));
        if (tokens.getIDToken() == null) {
            throw new OidcException(
                    Kind.REFUSED, Text.of("OIDC_NO_ID_TOKEN", "The provider issued no ID token"));
        }
        JWTClaimsSet claims = client.verifier().idToken(tokens.getIDTokenString());
        if (!attempt.nonce().getValue().equals(claims.getClaim("nonce"))) {
            throw new OidcException(
                    Kind.REFUSED, Text.of("JWT_NONCE", "The ID token has the wrong nonce"));
        }
        if (tokens.getRefreshToken() == null) {
            throw new OidcException(
                    Kind.REFUSED,
                    Text.of(
                            "OIDC_NO_REFRESH_TOKEN",
                            "The provider issued no refresh token, so it could not end the session."
                                    + " Allow refresh tokens for the client, or add the scope"
                                    + " offline_access"));
        }
        idToken = tokens.getIDToken();
        refreshToken = tokens.getRefreshToken();
        String subject = claims.getSubject();
        String name =
                client.nameIn(claims.getClaims())
                        .or(() -> client.nameIn(client.userInfo(subject, tokens)))
                        .orElse(subject);
        identity =
                client.identity(subject, name, client.groups(subject, claims.getClaims(), tokens));
    }

    /** Returns what opens the console's session. */
    public ExternalSignIn signIn() {
        return new ExternalSignIn(identity, this::currentGrant);
    }

    private Optional<Grant> currentGrant() {
        try {
            return clients.get()
                    .filter(client -> client.settings().isSameClient(signedInWith))
                    .map(this::refresh);
        } catch (OidcException e) {
            if (e.kind() == Kind.UNAVAILABLE) {
                throw e.toManagementException();
            }
            LOG.info("The provider did not confirm {}: {}", identity.who(), e.getMessage());
            return Optional.empty();
        }
    }

    private Grant refresh(OidcClient client) {
        OIDCTokens tokens = client.redeem(new RefreshTokenGrant(refreshToken));
        // Keep a rotated token first: the old one is spent even if a later step fails.
        if (tokens.getRefreshToken() != null) {
            refreshToken = tokens.getRefreshToken();
        }
        Map<String, Object> idClaims = Map.of();
        if (tokens.getIDToken() != null) {
            JWTClaimsSet claims = client.verifier().idToken(tokens.getIDTokenString());
            if (!identity.subject().equals(claims.getSubject())) {
                throw new OidcException(
                        Kind.REFUSED, Text.of("JWT_SUBJECT", "The ID token is about another user"));
            }
            idToken = tokens.getIDToken();
            idClaims = claims.getClaims();
        }
        return client.grant(identity.name(), client.groups(identity.subject(), idClaims, tokens));
    }

    /**
     * Returns the URL at which the browser signs out of the provider, which then returns it to the
     * redirect URI. Returns empty if the provider has none. Does not block.
     */
    public Optional<URI> signOutUri() {
        ClientID client = new ClientID(signedInWith.clientId());
        JWT hint = idToken.serialize().length() <= HINT_CHARS_MAX ? idToken : null;
        return Optional.ofNullable(endSessionEndpoint)
                .map(endpoint ->
                        new LogoutRequest(endpoint, hint, null, client, redirectUri, null, null)
                                .toURI());
    }
}
