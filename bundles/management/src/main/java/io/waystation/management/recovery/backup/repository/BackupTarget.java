package io.waystation.management.recovery.backup.repository;

import com.fasterxml.jackson.annotation.JsonInclude;

import io.waystation.management.Default;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.text.Normalizer;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Where cluster backups are stored, and the secrets that give access to them. A component that is
 * null becomes empty. Immutable.
 *
 * @param location an absolute directory that all nodes share, or {@code s3://BUCKET/PREFIX}
 * @param endpoint the URL of the bucket's server
 * @param caCertificate the PEM certificates to trust for the endpoint; empty for the defaults
 * @param passphrase the passphrase that encrypts the backups; empty for no encryption
 * @param addressing where requests name the bucket: {@code path}, {@code virtual} for the host, or
 *     {@code auto} or empty to detect it
 * @param sessionToken the token of temporary keys; empty for permanent ones
 * @param credentialsFile the absolute path of a JSON file on every node that replaces the keys and
 *     the token; may be empty
 */
public record BackupTarget(
        String location,
        @Default("") String endpoint,
        @Default("") String region,
        @Default("") String accessKey,
        @Default("") String secretKey,
        @Default("") String caCertificate,
        @Default("") String passphrase,
        @Default("") @JsonInclude(JsonInclude.Include.NON_EMPTY) String addressing,
        @Default("") @JsonInclude(JsonInclude.Include.NON_EMPTY) String sessionToken,
        @Default("") @JsonInclude(JsonInclude.Include.NON_EMPTY) String credentialsFile) {
    private static final int TEXT_CHARS_MAX = 500;
    private static final int CERTIFICATE_CHARS_MAX = 8_000;
    private static final int TOKEN_CHARS_MAX = 8_000;
    private static final Pattern BUCKET =
            Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/[\\w-][\\w.-]*)*)/?");

    /**
     * Validates the target without contacting it.
     *
     * @throws ManagementException INVALID if a component is missing, malformed or too long
     */
    public BackupTarget {
        location = SettingText.unquote(text("location", location, TEXT_CHARS_MAX));
        endpoint = text("endpoint", endpoint, TEXT_CHARS_MAX);
        region = text("region", region, TEXT_CHARS_MAX);
        accessKey = text("accessKey", accessKey, TEXT_CHARS_MAX);
        secretKey = text("secretKey", secretKey, TEXT_CHARS_MAX);
        caCertificate = text("caCertificate", caCertificate, CERTIFICATE_CHARS_MAX);
        addressing = text("addressing", addressing, TEXT_CHARS_MAX).replaceFirst("^auto$", "");
        sessionToken = text("sessionToken", sessionToken, TOKEN_CHARS_MAX);
        credentialsFile = text("credentialsFile", credentialsFile, TEXT_CHARS_MAX);
        // Keyboards and editors encode the same accent or space differently.
        passphrase =
                text(
                        "passphrase",
                        Normalizer.normalize(
                                Objects.requireNonNullElse(passphrase, ""), Normalizer.Form.NFKC),
                        TEXT_CHARS_MAX);
        if (location.startsWith("/")) {
            require(
                    location.chars().noneMatch(Character::isISOControl),
                    Text.of(
                            "TARGET_CONTROL_CHARACTERS",
                            "The directory must not contain control characters"));
            require(
                    (endpoint + region + accessKey + secretKey + caCertificate).isEmpty()
                            && (addressing + sessionToken + credentialsFile).isEmpty(),
                    Text.of(
                            "TARGET_DIRECTORY_OPTIONS",
                            "A directory takes no endpoint, region, keys or CA certificate; remove"
                                    + " them"));
        } else {
            require(
                    BUCKET.matcher(location).matches(),
                    Text.of(
                                    "TARGET_LOCATION",
                                    "The location must be an absolute directory or"
                                            + " s3://BUCKET/PREFIX")
                            .at("location"));
            require(
                    isServerUrl(endpoint),
                    Text.of(
                                    "TARGET_ENDPOINT",
                                    "The endpoint must be a URL without a path, such as"
                                            + " https://s3.example.com")
                            .at("endpoint"));
            require(
                    region.matches("[A-Za-z0-9-]+"),
                    Text.of(
                                    "TARGET_REGION",
                                    "A bucket needs a region; use us-east-1 if the server has none")
                            .at("region"));
            checkCredentials(accessKey, secretKey, sessionToken, credentialsFile);
            checkAddressing(addressing, BUCKET.matcher(location).replaceFirst("$1"), endpoint);
            require(
                    caCertificate.isEmpty() || endpoint.startsWith("https:"),
                    Text.of("TARGET_CA_NEEDS_HTTPS", "A CA certificate needs an https endpoint")
                            .at("caCertificate"));
        }
    }

    private static void checkCredentials(
            String accessKey, String secretKey, String token, String file) {
        if (!file.isEmpty()) {
            require(
                    file.matches("/\\P{Cc}+") && (accessKey + secretKey + token).isEmpty(),
                    Text.of(
                                    "TARGET_CREDENTIALS_FILE",
                                    "Give either the absolute path of a credentials file or the"
                                            + " keys")
                            .at("credentialsFile"));
            return;
        }
        require(
                accessKey.matches("\\p{Graph}+") && !secretKey.isEmpty(),
                Text.of("TARGET_KEYS", "A bucket needs an access key and a secret key")
                        .at("secretKey"));
        require(
                token.matches("\\p{Graph}*"),
                Text.of(
                                "TARGET_SESSION_TOKEN",
                                "A session token is one line of ASCII without spaces")
                        .at("sessionToken"));
    }

    private static void checkAddressing(String style, String bucket, String endpoint) {
        require(
                style.isEmpty()
                        || style.equals(BucketAddress.PATH)
                        || (style.equals(BucketAddress.VIRTUAL)
                                && BucketAddress.canBeVirtual(bucket, endpoint)),
                Text.of(
                                "TARGET_ADDRESSING",
                                "The addressing style must be auto, path or virtual. Virtual needs"
                                        + " a host name as the endpoint, and a bucket name without"
                                        + " dots")
                        .at("addressing"));
    }

    /** Returns an unencrypted target in a directory. */
    public static BackupTarget directory(Path directory) {
        return new BackupTarget(
                directory.toAbsolutePath().toString(), "", "", "", "", "", "", "", "", "");
    }

    /** Returns this target with another passphrase, which may be empty. */
    public BackupTarget withPassphrase(String other) {
        return new BackupTarget(
                location,
                endpoint,
                region,
                accessKey,
                secretKey,
                caCertificate,
                other,
                addressing,
                sessionToken,
                credentialsFile);
    }

    /** Returns whether the location is a bucket rather than a directory. */
    public boolean inBucket() {
        return !location.startsWith("/");
    }

    String bucket() {
        return BUCKET.matcher(location).replaceFirst("$1");
    }

    /** Returns the prefix of all keys in the bucket, which is empty or ends with a slash. */
    String prefix() {
        return (BUCKET.matcher(location).replaceFirst("$2") + "/").substring(1);
    }

    private static String text(String name, @Nullable String value, int charsMax) {
        String text = value == null ? "" : value.strip();
        require(
                text.length() <= charsMax,
                Text.of(
                        "TARGET_FIELD_LENGTH",
                        "The field {0} is limited to {1} characters",
                        name,
                        charsMax));
        // UTF-16 without a byte-order mark reads as UTF-8 with a NUL beside each letter.
        require(
                text.indexOf(0) < 0,
                Text.of(
                        "TARGET_FIELD_ENCODING",
                        "The field {0} contains NUL; save its file as UTF-8",
                        name));
        return text;
    }

    private static boolean isServerUrl(String text) {
        try {
            URI url = new URI(text);
            return text.matches("https?://[^/@?#]+/?")
                    && url.getHost() != null
                    && url.getPort() <= 0xffff;
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static void require(boolean condition, Text message) {
        if (!condition) {
            throw new ManagementException(Reason.INVALID, message);
        }
    }

    /** Omits the secrets. */
    @Override
    public String toString() {
        return inBucket() ? location + " at " + endpoint : location;
    }
}
