package io.waystation.management.recovery.site;

import com.fasterxml.jackson.databind.DeserializationFeature;

import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.spi.WaystationException;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.List;

/**
 * The information that a node needs to take part in a disaster-recovery link, including the link's
 * private key.
 *
 * @param nodes the value of {@code dr.nodes}
 * @param groups the mirrored groups; empty for all
 * @param witness the witness's address; may be empty
 * @param key the private key and its certificate, as PEM
 */
public record PairingToken(
        String cluster,
        String primary,
        String mirror,
        List<String> nodes,
        List<String> groups,
        String witness,
        String key) {
    private static final String PREFIX = "wsp1_";
    private static final int CHARS_MAX = 32_000;

    /** Parses a token; white space that mail or a terminal has added is ignored. */
    static PairingToken parse(String text) {
        String compact = text.replaceAll("[\\s\\x{FEFF}]", "");
        if (compact.startsWith(PREFIX) && compact.length() <= CHARS_MAX) {
            try {
                PairingToken token =
                        JsonMappers.STRICT
                                .reader(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
                                .readValue(
                                        Base64.getUrlDecoder()
                                                .decode(compact.substring(PREFIX.length())),
                                        PairingToken.class);
                if (token != null) {
                    TlsIdentity _ = TlsIdentity.parse(token.key);
                    return token;
                }
            } catch (IOException | IllegalArgumentException | WaystationException e) {
                // Discard the exception and throw a generic error below, because the exception's
                // message could quote the private key.
            }
        }
        throw Reason.INVALID
                .because(
                        "PAIRING_TOKEN_INVALID",
                        "This is not a complete pairing token. Copy it again from the primary site")
                .at("token");
    }

    String encode() {
        try {
            return PREFIX
                    + Base64.getUrlEncoder()
                            .withoutPadding()
                            .encodeToString(JsonMappers.STRICT.writeValueAsBytes(this));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return "PairingToken" + nodes;
    }
}
