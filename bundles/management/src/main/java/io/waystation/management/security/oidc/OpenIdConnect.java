package io.waystation.management.security.oidc;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.core.auth.ExternalIdentity;
import io.waystation.management.core.auth.IdentityProvider;
import io.waystation.management.core.auth.RoleMapping;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.security.oidc.OidcException.Kind;
import io.waystation.management.security.oidc.SignInAttempts.Attempt;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.URI;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/**
 * Authenticates users with the cluster's OpenID Connect provider: browsers by the authorization
 * code flow, and callers of the API by their access tokens. It has no threads, and contacts the
 * provider only for a request. Thread-safe.
 */
public final class OpenIdConnect implements IdentityProvider {
    /** The prefix of the provider's users in sessions and audit records. */
    public static final String ID = "oidc";

    /** The path of the redirect URI, relative to a console's URL. */
    public static final String CALLBACK_PATH = "/oidc/callback";

    /** How long a browser must keep the ticket of a {@link Redirect}. */
    public static final Duration TICKET_VALIDITY = SignInAttempts.VALIDITY;

    private static final Logger LOG = LoggerFactory.getLogger(OpenIdConnect.class);

    /** Limits the web server's threads that a provider which hangs can occupy. */
    private static final int SIGN_INS_MAX = 8;

    /**
     * The start of a sign-in.
     *
     * @param location where to send the browser
     * @param state the value that the provider's response will carry; URL-safe Base64
     * @param ticket what the browser must present with that response, and show to nobody else
     */
    public record Redirect(URI location, String state, String ticket) {}

    private record Loaded(KeyValues from, Optional<OidcClient> client) {}

    private final Supplier<KeyValues> shared;
    private final InstantSource clock;
    private final SignInAttempts attempts;
    private final Semaphore signIns = new Semaphore(SIGN_INS_MAX);
    private @Nullable Loaded loaded;

    /** Creates the service, which reads its settings from {@code shared} for every request. */
    public OpenIdConnect(Supplier<KeyValues> shared, InstantSource clock) {
        this.shared = shared;
        this.clock = clock;
        attempts = new SignInAttempts(clock);
    }

    @Override
    public String id() {
        return ID;
    }

    @Override
    public Optional<RoleMapping> roles() {
        return StoredOidc.read(shared.get()).map(OidcSettings::roles);
    }

    /** Returns the provider's display name, which may be blank, or empty if it is turned off. */
    public Optional<String> displayName() {
        return client().map(client -> client.settings().displayName());
    }

    /**
     * Starts a sign-in. May block.
     *
     * @throws OidcException DISABLED or UNAVAILABLE
     */
    public Redirect begin(URI redirectUri) {
        Attempt attempt = attempts.begin(redirectUri);
        return new Redirect(
                requireClient().authorizationRequest(attempt).build().toURI(),
                attempt.state().getValue(),
                attempt.ticket());
    }

    /**
     * Completes a sign-in. Blocks.
     *
     * @param response the query parameters with which the provider returned the browser
     * @param ticket the browser's ticket; empty if it has none
     * @throws OidcException if the user is not signed in
     */
    public OidcSession finish(URI redirectUri, Map<String, String> response, String ticket) {
        OidcClient client = requireClient();
        Attempt attempt = attempts.resume(ticket, redirectUri, response.getOrDefault("state", ""));
        String issuer = client.settings().issuer();
        if (!response.getOrDefault("iss", issuer).equals(issuer)) {
            throw new OidcException(
                    Kind.REFUSED,
                    Text.of("OIDC_RESPONSE_ISSUER", "The response comes from another issuer"));
        }
        String code = response.getOrDefault("code", "");
        if (code.isBlank()) {
            throw OidcClient.refusal(
                    response.getOrDefault("error", "no code"), response.get("error_description"));
        }
        if (!signIns.tryAcquire()) {
            throw new OidcException(
                    Kind.UNAVAILABLE,
                    Text.plain("Too many requests are waiting for the identity provider"));
        }
        try {
            return new OidcSession(client, attempt, code, this::client);
        } finally {
            signIns.release();
        }
    }

    @Override
    public Optional<ExternalIdentity> authenticateToken(String token) {
        try {
            // A JWT starts with the Base64 encoding of a JSON object.
            return token.startsWith("e") && token.contains(".")
                    ? client().map(client -> client.bearer(token))
                    : Optional.empty();
        } catch (OidcException e) {
            throw e.toManagementException();
        }
    }

    private OidcClient requireClient() {
        return client().orElseThrow(() ->
                new OidcException(
                        Kind.DISABLED, Text.of("OIDC_OFF", "OpenID Connect is turned off")));
    }

    /** Returns the client for the current settings. It and its cache last until they change. */
    @SuppressWarnings("ReferenceEquality") // Comparing all entries would cost more than a reload.
    private synchronized Optional<OidcClient> client() {
        KeyValues current = shared.get();
        Loaded known = loaded;
        if (known == null || known.from() != current) {
            known =
                    new Loaded(
                            current,
                            load(current, known == null ? Optional.empty() : known.client()));
            loaded = known;
        }
        return known.client();
    }

    private Optional<OidcClient> load(KeyValues current, Optional<OidcClient> before) {
        try {
            Outbound outbound = Outbound.in(current);
            Optional<OidcClient> reusable =
                    before.filter(client -> client.http().outbound().equals(outbound));
            return StoredOidc.read(current)
                    .filter(OidcSettings::enabled)
                    .map(settings ->
                            reusable.filter(client -> client.settings().equals(settings))
                                    .orElseGet(() -> OidcClient.of(settings, outbound, clock)));
        } catch (ManagementException e) {
            // The sign-in page must still open for local users.
            LOG.error("OpenID Connect is off until it is configured again: {}", e.getMessage());
            return Optional.empty();
        }
    }
}
