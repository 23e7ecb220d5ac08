package io.waystation.jms.link;

import static io.waystation.jms.error.JmsExceptions.linked;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.jms.destination.DestinationSyntax;
import io.waystation.jms.message.ClassAllowList;
import io.waystation.wire.Credentials;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.io.UnsupportedEncodingException;
import java.net.URLDecoder;
import java.nio.file.Paths;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.jms.JMSException;
import javax.jms.JMSSecurityException;

/**
 * A parsed connection URL of the form {@code
 * waystation://host:port,host:port?option=value&option=value}. Error messages never quote a
 * password. Immutable.
 */
public final class ConnectionUrl {

    /** A timeout that never passes. */
    static final long UNLIMITED = Long.MAX_VALUE;

    private static final String SCHEME = "waystation://";
    private static final int DEFAULT_PORT = 9876;
    private static final Pattern SERVER = Pattern.compile("([\\w.-]+|\\[[\\w:.%]+])(:\\d+)?");
    private static final List<String> OPTIONS =
            Arrays.asList(
                    "user",
                    "password",
                    "clientID",
                    "prefetch",
                    "prefetchBytes",
                    "blockOnAcknowledge",
                    "blockOnNonPersistentSend",
                    "connectTimeoutMs",
                    "failoverTimeoutMs",
                    "callTimeoutMs",
                    "tls",
                    "trustStore",
                    "trustStorePassword",
                    "keyStore",
                    "keyStorePassword",
                    "verifyHost",
                    "zone",
                    DestinationSyntax.OPTION,
                    ClassAllowList.OPTION);

    private final List<String> nameServers = new ArrayList<>();
    private final Map<String, String> options = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final int prefetch;
    private final int prefetchBytes;
    private final Waiting acknowledgements;
    private final Waiting nonPersistentSends;
    private final int connectTimeoutMs;
    private final long failoverTimeoutMs;
    private final long callTimeoutMs;
    private final ClassAllowList allowedClasses;
    private final boolean usesVendorSyntax;
    private final boolean usesTls;
    private final boolean verifiesHost;

    private ConnectionUrl(String url) {
        if (!url.regionMatches(true, 0, SCHEME, 0, SCHEME.length())) {
            throw new IllegalArgumentException(
                    "it must start with " + SCHEME + ", as in " + SCHEME + "host:9876");
        }
        String[] parts = url.substring(SCHEME.length()).split("\\?", 2);
        parseServers(parts[0].replaceFirst("/$", ""));
        if (parts.length > 1) {
            for (String option : parts[1].split("&", -1)) {
                if (!option.isEmpty()) {
                    parseOption(option);
                }
            }
        }
        acknowledgements = waiting("blockOnAcknowledge");
        // If no acknowledgement waits, the prefetch bounds what a crash repeats.
        int usualPrefetch = acknowledgements == Waiting.NEVER ? 256 : 1_000;
        prefetch = Math.max(1, number("prefetch", usualPrefetch, 0, 10_000));
        prefetchBytes = number("prefetchBytes", 1 << 20, 1, 16 << 20);
        nonPersistentSends = waiting("blockOnNonPersistentSend");
        connectTimeoutMs = number("connectTimeoutMs", 10_000, 1, 3_600_000);
        failoverTimeoutMs = outageLimit("failoverTimeoutMs", UNLIMITED);
        // Whoever sets a failover timeout expects calls to wait for that long.
        callTimeoutMs =
                outageLimit(
                        "callTimeoutMs",
                        options.containsKey("failoverTimeoutMs") ? UNLIMITED : 120_000);
        allowedClasses = ClassAllowList.parse(options.getOrDefault(ClassAllowList.OPTION, ""));
        if (!options.getOrDefault("zone", "any").matches("[\\w.-]{1,127}")) {
            throw new IllegalArgumentException("zone must be a name, as in a node's node.zone");
        }
        usesVendorSyntax = flag(DestinationSyntax.OPTION, false);
        usesTls = flag("tls", options.containsKey("trustStore") || options.containsKey("keyStore"));
        if (options.containsKey("keyStorePassword") && !options.containsKey("keyStore")) {
            throw new IllegalArgumentException("keyStorePassword requires keyStore");
        }
        verifiesHost = flag("verifyHost", true);
        for (String name :
                Arrays.asList("trustStore", "trustStorePassword", "keyStore", "verifyHost")) {
            if (!usesTls && options.containsKey(name)) {
                throw new IllegalArgumentException(name + " requires tls=true");
            }
        }
    }

    /**
     * Parses a URL.
     *
     * @throws JMSException if it is malformed or has an unknown option
     */
    public static ConnectionUrl parse(@Nullable String url) throws JMSException {
        try {
            return new ConnectionUrl(url == null ? "" : url.trim());
        } catch (IllegalArgumentException e) {
            throw linked(
                    new JMSException("Invalid connection URL: " + e.getMessage(), "INVALID_URL"),
                    e);
        }
    }

    private void parseServers(String list) {
        if (list.contains("@") || list.contains("=")) {
            throw new IllegalArgumentException(
                    "credentials and options follow the servers, as in ?user=NAME&password=KEY");
        }
        for (String part : list.split("[,;]", -1)) {
            Matcher server = SERVER.matcher(part.trim());
            if (!server.matches()) {
                throw new IllegalArgumentException("expected host:port but found '" + part + "'");
            }
            String address = server.group() + (server.group(2) == null ? ":" + DEFAULT_PORT : "");
            Addresses.parse(address);
            nameServers.add(address);
        }
    }

    private void parseOption(String option) {
        String[] parts = option.split("=", 2);
        if (parts.length < 2) {
            throw new IllegalArgumentException(
                    "options have the form name=value; write & in a value as %26");
        }
        String name = parts[0].trim();
        if (OPTIONS.stream().noneMatch(name::equalsIgnoreCase)) {
            throw new IllegalArgumentException(
                    "unknown option '" + name + "'; the options are " + OPTIONS);
        }
        if (options.put(name, unescape(name, parts[1])) != null) {
            throw new IllegalArgumentException("option " + name + " is given twice");
        }
    }

    @SuppressWarnings("JdkObsolete") // Java 8 has no alternative
    private static String unescape(String name, String value) {
        try {
            // A plus sign is common in generated secrets and does not stand for a space here.
            return URLDecoder.decode(value.replace("+", "%2B"), UTF_8.name());
        } catch (UnsupportedEncodingException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "option " + name + " has a malformed escape; write % as %25");
        }
    }

    private boolean flag(String name, boolean defaultValue) {
        String text = options.getOrDefault(name, Boolean.toString(defaultValue));
        if (!text.matches("(?i)true|false")) {
            throw new IllegalArgumentException(name + " must be true or false");
        }
        return Boolean.parseBoolean(text);
    }

    private Waiting waiting(String name) {
        if (!options.containsKey(name)) {
            return Waiting.IF_NEEDED;
        }
        return flag(name, true) ? Waiting.ALWAYS : Waiting.NEVER;
    }

    private long outageLimit(String name, long defaultMs) {
        if (!options.containsKey(name)) {
            return defaultMs;
        }
        return "-1".equals(options.get(name))
                ? UNLIMITED
                : number(name, 0, 1, JmsProtocol.OUTCOME_RETENTION_MS);
    }

    private int number(String name, int defaultValue, int min, long max) {
        String text = options.get(name);
        if (text == null) {
            return defaultValue;
        }
        int value = text.matches("\\d{1,9}") ? Integer.parseInt(text) : -1;
        if (value < min || value > max) {
            throw new IllegalArgumentException(
                    name + " must be an integer from " + min + " to " + max);
        }
        return value;
    }

    /**
     * Returns the credentials for a user and password. A missing user or password is taken from the
     * URL. The result is empty if there is no password.
     *
     * @throws JMSSecurityException if there is a password but no user
     */
    public Optional<Credentials> credentials(@Nullable String user, @Nullable String password)
            throws JMSSecurityException {
        String name = user == null || user.isEmpty() ? options.getOrDefault("user", "") : user;
        String secret = password == null ? options.getOrDefault("password", "") : password;
        if (secret.isEmpty()) {
            // Legacy applications pass a user name without a password, so connect anonymously. A
            // cluster that requires authentication rejects the connection.
            return Optional.empty();
        }
        if (name.isEmpty()) {
            throw new JMSSecurityException("A password was given without a user");
        }
        return Optional.of(new Credentials(name, secret));
    }

    public @Nullable String clientId() {
        return options.get("clientID");
    }

    /** Returns the maximum number of messages that a consumer requests at a time; at least 1. */
    public int prefetch() {
        return prefetch;
    }

    /** Returns when an acknowledgement outside a transaction waits for its commit. */
    public Waiting acknowledgements() {
        return acknowledgements;
    }

    /** Returns when a non-persistent send outside a transaction waits for its commit. */
    public Waiting nonPersistentSends() {
        return nonPersistentSends;
    }

    public boolean usesVendorSyntax() {
        return usesVendorSyntax;
    }

    public int prefetchBytes() {
        return prefetchBytes;
    }

    public ClassAllowList allowedClasses() {
        return allowedClasses;
    }

    /**
     * Returns the TLS options. The trust store is read on every call, so that each new connection
     * sees its current content.
     */
    TlsOptions tls() throws JMSSecurityException {
        if (!usesTls) {
            return TlsOptions.disabled();
        }
        String file = options.get("trustStore");
        try {
            TlsOptions tls =
                    file == null
                            ? TlsOptions.systemTrust()
                            : TlsOptions.trusting(
                                    Paths.get(file), options.get("trustStorePassword"));
            return withCertificate(verifiesHost ? tls : tls.withoutHostVerification());
        } catch (IllegalArgumentException e) {
            throw linked(new JMSSecurityException(e.getMessage(), "INVALID_TRUST_STORE"), e);
        }
    }

    private TlsOptions withCertificate(TlsOptions tls) throws JMSSecurityException {
        String file = options.get("keyStore");
        try {
            return file == null
                    ? tls
                    : tls.presenting(Paths.get(file), options.get("keyStorePassword"));
        } catch (IllegalArgumentException e) {
            throw linked(new JMSSecurityException(e.getMessage(), "INVALID_KEY_STORE"), e);
        }
    }

    List<String> nameServers() {
        return Collections.unmodifiableList(nameServers);
    }

    @Nullable String zone() {
        return options.get("zone");
    }

    int connectTimeoutMs() {
        return connectTimeoutMs;
    }

    long failoverTimeoutMs() {
        return failoverTimeoutMs;
    }

    long callTimeoutMs() {
        return callTimeoutMs;
    }

    /** Returns the URL without its options. */
    @Override
    public String toString() {
        return SCHEME + String.join(",", nameServers);
    }
}
