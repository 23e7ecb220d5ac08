package io.waystation.management.security.oidc;

import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.oauth2.sdk.AuthorizationCode;
import com.nimbusds.oauth2.sdk.AuthorizationCodeGrant;
import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.OAuth2Error;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.util.MultivaluedMapUtils;
import com.nimbusds.oauth2.sdk.util.URLUtils;
import com.nimbusds.openid.connect.sdk.Prompt;
import com.nimbusds.openid.connect.sdk.op.OIDCProviderMetadata;

import io.waystation.management.TestReport;
import io.waystation.management.core.auth.ExternalIdentity;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.security.oidc.OidcException.Kind;
import io.waystation.management.security.oidc.SignInAttempts.Attempt;
import io.waystation.spi.text.Text;

import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/** Tests settings against the provider without signing anybody in. Single use; blocks. */
final class ProviderProbe {
    private final OidcClient client;
    private final SignInAttempts attempts;
    private final TestReport.Builder report = new TestReport.Builder();

    ProviderProbe(OidcSettings settings, Outbound outbound, InstantSource clock) {
        client = OidcClient.of(settings, outbound, clock);
        attempts = new SignInAttempts(clock);
    }

    /**
     * Runs the steps until one fails.
     *
     * @param redirectUri the redirect URI that must be registered
     * @param accessToken a token to check as the API would; empty to omit that step
     */
    TestReport run(URI redirectUri, String accessToken) {
        return report.run(() -> {
            OIDCProviderMetadata metadata =
                    step(
                            "discovery",
                            client.discovery()::fetchMetadata,
                            found -> found.getIssuer().getValue());
            check("signing-keys", () -> keys(client.discovery().fetchKeys(metadata)));
            check("client", () -> credentials(attempts.begin(redirectUri)));
            check("redirect-uri", () -> redirect(attempts.begin(redirectUri)));
            if (!accessToken.isEmpty()) {
                check("access-token", () -> describe(client.bearer(accessToken)));
            }
        });
    }

    private void check(String name, Supplier<?> work) {
        Object _ = step(name, work, detail -> detail);
    }

    private <T> T step(String name, Supplier<T> work, Function<T, ?> detail) {
        return report.step(
                name,
                () -> {
                    try {
                        return work.get();
                    } catch (OidcException e) {
                        throw e.toManagementException();
                    }
                },
                detail);
    }

    private static Text keys(JWKSet keys) {
        long count =
                keys.getKeys().stream()
                        .filter(key -> List.of(KeyType.RSA, KeyType.EC).contains(key.getKeyType()))
                        .filter(key -> !KeyUse.ENCRYPTION.equals(key.getKeyUse()))
                        .count();
        if (count == 0) {
            throw new OidcException(
                    Kind.REFUSED,
                    Text.of(
                            "OIDC_NO_SIGNING_KEY",
                            "The provider publishes no RSA or EC signing key"));
        }
        return Text.of("OIDC_SIGNING_KEYS", "Usable signing keys: {0}", count);
    }

    /** Redeems an invented code. A provider authenticates the client before it rejects the code. */
    private Text credentials(Attempt attempt) {
        HTTPResponse response =
                client.requestTokens(
                        new AuthorizationCodeGrant(
                                new AuthorizationCode(),
                                attempt.redirectUri(),
                                attempt.verifier()));
        if (!OAuth2Error.INVALID_GRANT_CODE.equals(ErrorObject.parse(response).getCode())) {
            throw client.rejection(response);
        }
        return Text.of("OIDC_CLIENT_ACCEPTED", "The provider accepts the client's credentials");
    }

    /**
     * Requests a sign-in without interaction. The provider sends the resulting error to the
     * redirect URI only if that is registered (RFC 6749, 4.1.2.1).
     */
    private String redirect(Attempt attempt) {
        URI request =
                client.authorizationRequest(attempt)
                        .prompt(new Prompt(Prompt.Type.NONE))
                        .build()
                        .toURI();
        HTTPResponse response =
                client.http().send(new HTTPRequest(HTTPRequest.Method.GET, request));
        String location = Objects.requireNonNullElse(response.getHeaderValue("Location"), "");
        String expected = attempt.redirectUri() + "?";
        if (!location.startsWith(expected)) {
            throw new OidcException(
                    Kind.REFUSED,
                    Text.of(
                            "OIDC_REDIRECT_UNCONFIRMED",
                            "The provider did not confirm the redirect URI {0} (status {1});"
                                    + " register it for the client",
                            attempt.redirectUri(),
                            response.getStatusCode()));
        }
        var parameters = URLUtils.parseParameters(location.substring(expected.length()));
        String error = MultivaluedMapUtils.getFirstValue(parameters, "error");
        // login_required and similar errors only say that no user is signed in.
        if (error != null && !error.endsWith("_required")) {
            throw OidcClient.refusal(
                    error, MultivaluedMapUtils.getFirstValue(parameters, "error_description"));
        }
        return attempt.redirectUri().toString();
    }

    private static Text describe(ExternalIdentity user) {
        return Text.of(
                "OIDC_TOKEN_USER",
                "The token's user is {0}, with the role {1}",
                user.who(),
                user.grant());
    }
}
