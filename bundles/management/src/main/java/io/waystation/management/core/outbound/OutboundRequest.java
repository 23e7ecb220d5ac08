package io.waystation.management.core.outbound;

import io.waystation.internal.tls.Pem;
import io.waystation.management.Default;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

/**
 * An operator's input for the connections to outside services.
 *
 * @param proxy {@code http://HOST:PORT}; empty for none, which also removes its user, password and
 *     bypass list
 * @param password empty keeps the stored one, unless the proxy or the user changes
 * @param bypass the domains, addresses and networks that are reached directly, separated by commas
 * @param authorities the CA certificates to trust besides those of the Java runtime, as PEM
 */
public record OutboundRequest(
        @Default("") String proxy,
        @Default("") String user,
        @Default("") String password,
        @Default("") String bypass,
        @Default("") String authorities) {
    private static final int TEXT_CHARS_MAX = 500;
    private static final int BYPASS_CHARS_MAX = 4_000;
    private static final int PEM_CHARS_MAX = 64_000;

    /**
     * Validates the input, and completes it from the stored settings.
     *
     * @throws ManagementException INVALID if a field is invalid
     */
    public Outbound resolve(Outbound stored) {
        checkLength("proxy", proxy, TEXT_CHARS_MAX);
        checkLength("user", user, TEXT_CHARS_MAX);
        checkLength("password", password, TEXT_CHARS_MAX);
        checkLength("bypass", bypass, BYPASS_CHARS_MAX);
        checkLength("authorities", authorities, PEM_CHARS_MAX);
        if (proxy.isBlank() && password.isEmpty()) {
            return new Outbound(HttpProxy.NONE, "", certificates());
        }
        HttpProxy next = HttpProxy.parse(proxy, user, bypass);
        boolean isSameAccount =
                next.url().equals(stored.proxy().url())
                        && next.user().equals(stored.proxy().user());
        String secret = password.isEmpty() && isSameAccount ? stored.password() : password;
        if (secret.isEmpty() != next.user().isEmpty()) {
            throw Reason.INVALID
                    .because(
                            "OUTBOUND_PROXY_PASSWORD",
                            "Enter both a user name and a password, or neither. A stored password"
                                    + " is kept only for the same proxy and user")
                    .at("password");
        }
        return new Outbound(next, secret, certificates());
    }

    /** Returns only the certificates, so that a key that was pasted with them is not stored. */
    private String certificates() {
        try {
            return authorities.isBlank() ? "" : Pem.of(ClientTls.authorities(authorities));
        } catch (ManagementException e) {
            throw e.at("authorities");
        }
    }

    private static void checkLength(String field, String text, int charsMax) {
        if (text.length() > charsMax) {
            throw Reason.INVALID
                    .because(
                            "OUTBOUND_FIELD_LENGTH",
                            "Enter at most {1} characters as {0}",
                            field,
                            charsMax)
                    .at(field);
        }
    }

    /** Omits all fields, because an invalid URL can hold the password too. */
    @Override
    public String toString() {
        return "OutboundRequest";
    }
}
