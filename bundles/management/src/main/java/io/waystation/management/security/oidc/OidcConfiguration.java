package io.waystation.management.security.oidc;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Body;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Role;
import io.waystation.management.TestReport;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.KeyValueCache;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Configures and tests OpenID Connect for all nodes, on behalf of one operator. Thread-safe. */
public final class OidcConfiguration {
    public static final Action SEE_OIDC = Action.of("SEE_OIDC", Role.ADMINISTRATOR);
    public static final Action SET_OIDC = Action.of("SET_OIDC", Role.ADMINISTRATOR);
    public static final Action REMOVE_OIDC = Action.of("REMOVE_OIDC", Role.ADMINISTRATOR);
    public static final Action TEST_OIDC = Action.of("TEST_OIDC", Role.ADMINISTRATOR);

    private static final String TARGET = "OpenID Connect";

    /**
     * The saved configuration.
     *
     * @param settings the settings without their secret; null if none are saved
     * @param redirectUris what to register at the provider for the consoles of all nodes
     */
    public record OidcState(
            @Nullable OidcSettings settings, boolean hasClientSecret, List<String> redirectUris) {}

    private final ActionContext context;
    private final KeyValueCache shared;
    private final Supplier<List<String>> consoleUrls;

    /** Creates the feature; {@code consoleUrls} lists all consoles, starting with this node's. */
    public OidcConfiguration(
            ActionContext context, KeyValueCache shared, Supplier<List<String>> consoleUrls) {
        this.context = context;
        this.shared = shared;
        this.consoleUrls = consoleUrls;
    }

    @Endpoint(
            route = "GET /sign-in/oidc",
            action = "SEE_OIDC",
            summary = "Returns the OpenID Connect settings and the redirect URIs to register")
    public OidcState read() {
        return context.read(
                SEE_OIDC,
                () -> {
                    Optional<OidcSettings> saved = StoredOidc.read(shared.current());
                    return new OidcState(
                            saved.map(settings -> settings.withSecret(null)).orElse(null),
                            saved.filter(StoredOidc::hasSecret).isPresent(),
                            redirectUris());
                });
    }

    private List<String> redirectUris() {
        return consoleUrls.get().stream().map(url -> url + OpenIdConnect.CALLBACK_PATH).toList();
    }

    /**
     * Replaces the settings. It does not contact the provider, so it also works during an outage.
     *
     * @throws ManagementException INVALID for a bad value
     */
    @Endpoint(
            route = "PUT /sign-in/oidc",
            action = "SET_OIDC",
            summary =
                    "Replaces the OpenID Connect settings; without clientSecret, keeps the secret")
    public void save(@Body OidcSettings settings) {
        String after = settings + (settings.clientSecret() == null ? "" : " (new secret)");
        context.change(
                SET_OIDC,
                new Change(TARGET, describeSaved(), after),
                () -> {
                    settings.validate();
                    shared.change(seen -> {
                        settings.roles().requireRoles(seen);
                        return StoredOidc.changes(StoredOidc.withSavedSecret(seen, settings));
                    });
                });
    }

    /** Deletes the settings and the secret. The provider's users lose their sessions. */
    @Endpoint(
            route = "DELETE /sign-in/oidc",
            action = "REMOVE_OIDC",
            summary = "Deletes the OpenID Connect settings")
    public void remove() {
        context.change(
                REMOVE_OIDC,
                new Change(TARGET, describeSaved(), ""),
                () -> shared.change(_ -> StoredOidc.removal()));
    }

    private String describeSaved() {
        try {
            return StoredOidc.read(shared.current()).map(OidcSettings::toString).orElse("");
        } catch (ManagementException unreadable) {
            return unreadable.getMessage();
        }
    }

    /**
     * Tests settings from this node. Blocks.
     *
     * @param settings null for the saved ones
     * @param redirectUri the URI that must be registered; empty for that of this node's console
     * @param accessToken a token to check as the API would; may be empty
     * @throws ManagementException INVALID for a bad value
     */
    @Endpoint(
            route = "POST /sign-in/oidc/test",
            action = "TEST_OIDC",
            summary = "Tests the given or saved OpenID Connect settings, and names the failed step")
    public TestReport test(
            @Nullable OidcSettings settings,
            @Default("") String redirectUri,
            @Default("") String accessToken) {
        return context.apply(
                TEST_OIDC,
                new Change(
                        TARGET, "", settings == null ? "" : "issuer=" + settings.auditedIssuer()),
                () -> {
                    OidcSettings tested =
                            settings == null
                                    ? saved()
                                    : StoredOidc.withSavedSecret(shared.current(), settings);
                    tested.validate();
                    return new ProviderProbe(
                                    tested, Outbound.in(shared.current()), InstantSource.system())
                            .run(redirectUriOr(redirectUri), accessToken.strip());
                });
    }

    private OidcSettings saved() {
        return StoredOidc.read(shared.current())
                .orElseThrow(() ->
                        Reason.INVALID.because(
                                "OIDC_NOT_CONFIGURED", "OpenID Connect is not configured"));
    }

    private URI redirectUriOr(String given) {
        String text = given.isEmpty() ? redirectUris().stream().findFirst().orElse("") : given;
        if (!text.matches("https?://[^?#]+" + OpenIdConnect.CALLBACK_PATH)) {
            throw Reason.INVALID
                    .because(
                            "OIDC_REDIRECT_URI",
                            "The redirect URI must be a console's URL followed by {0}",
                            OpenIdConnect.CALLBACK_PATH)
                    .at("redirectUri");
        }
        return URI.create(text);
    }
}
