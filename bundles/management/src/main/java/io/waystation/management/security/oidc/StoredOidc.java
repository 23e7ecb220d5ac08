package io.waystation.management.security.oidc;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.StoredDocument;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The settings in the shared key-value store. The client secret has an entry of its own, which the
 * store encrypts because of its type.
 */
final class StoredOidc {
    /** The settings, whose secret is empty for a public client and otherwise null. */
    private static final StoredDocument<OidcSettings> SETTINGS =
            new StoredDocument<>(DocumentType.OIDC_SETTINGS, OidcSettings.class);

    private static final StoredDocument<String> SECRET =
            new StoredDocument<>(DocumentType.OIDC_SECRET, String.class);

    private StoredOidc() {}

    /** Returns the settings. Their secret is null if this node cannot decrypt it. */
    static Optional<OidcSettings> read(KeyValues shared) {
        return SETTINGS.read(shared)
                .map(settings ->
                        settings.clientSecret() == null
                                ? settings.withSecret(SECRET.read(shared).orElse(null))
                                : settings);
    }

    /**
     * Completes a request that has no secret with the saved one.
     *
     * @throws ManagementException INVALID if that would send the secret to another provider
     */
    static OidcSettings withSavedSecret(KeyValues shared, OidcSettings request) {
        if (request.clientSecret() != null) {
            return request;
        }
        Optional<OidcSettings> saved = read(shared).filter(StoredOidc::hasSecret);
        if (saved.isEmpty()) {
            return request.withSecret("");
        }
        if (!saved.get().isSameClient(request)) {
            throw Reason.INVALID
                    .because(
                            "OIDC_SECRET_REQUIRED",
                            "Enter the client secret again, because the issuer, its CA or the"
                                    + " client ID has changed")
                    .at("clientSecret");
        }
        return request.withSecret(saved.get().clientSecret());
    }

    static boolean hasSecret(OidcSettings settings) {
        return !"".equals(settings.clientSecret());
    }

    /** Returns the changes that store the settings. A null secret keeps the stored one. */
    static Map<String, String> changes(OidcSettings settings) {
        String secret = settings.clientSecret();
        Map<String, String> changes =
                new TreeMap<>(
                        SETTINGS.changes(settings.withSecret(hasSecret(settings) ? null : "")));
        if (secret != null) {
            changes.putAll(secret.isEmpty() ? SECRET.removal() : SECRET.changes(secret));
        }
        return changes;
    }

    static Map<String, String> removal() {
        Map<String, String> changes = new TreeMap<>(SETTINGS.removal());
        changes.putAll(SECRET.removal());
        return changes;
    }
}
