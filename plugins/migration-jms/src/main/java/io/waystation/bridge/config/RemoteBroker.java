package io.waystation.bridge.config;

import io.waystation.jms.message.ClassAllowList;
import io.waystation.management.ManagementException.Reason;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Another vendor's JMS broker, and the client with which bridges connect to it.
 *
 * @param url the argument of the connection factory's constructor; empty if it takes none
 * @param factoryClass empty to look for the factory of a well-known vendor
 * @param properties the factory's bean properties
 * @param allowedClasses what an {@code ObjectMessage} may contain besides the JDK's value types
 * @param files the SHA-256 of each uploaded file, by name
 */
public record RemoteBroker(
        String name,
        String url,
        String user,
        String password,
        String factoryClass,
        Map<String, String> properties,
        String allowedClasses,
        Map<String, String> files) {
    private static final int FILES_MAX = 100;
    private static final int CHARS_MAX = 8_000;
    private static final String MASK = "***";
    private static final Pattern SECRET =
            Pattern.compile(
                    "(?i)((?:password|passphrase|secret|token)\\w{0,40}=)[^&;)\\s]+|(//[^/:@\\s]++:)[^/@\\s]++(?=@)");

    public RemoteBroker {
        properties = Collections.unmodifiableMap(new TreeMap<>(properties));
        files = Collections.unmodifiableMap(new TreeMap<>(files));
    }

    public RemoteBroker withFiles(Map<String, String> newFiles) {
        return new RemoteBroker(
                name, url, user, password, factoryClass, properties, allowedClasses, newFiles);
    }

    /** Returns this definition without its secrets, for display. */
    public RemoteBroker masked() {
        Map<String, String> shown = new HashMap<>(properties);
        shown.replaceAll((key, value) -> SECRET.matcher(key + "=x").find() ? MASK : mask(value));
        return new RemoteBroker(
                name,
                mask(url),
                user,
                password.isEmpty() ? "" : MASK,
                factoryClass,
                shown,
                allowedClasses,
                files);
    }

    /** Returns this definition with the files of its predecessor, and the secrets that it masks. */
    public RemoteBroker replacing(RemoteBroker old) {
        RemoteBroker shown = old.masked();
        Map<String, String> merged = new HashMap<>(properties);
        merged.replaceAll((key, value) ->
                value.equals(shown.properties.get(key))
                        ? old.properties.getOrDefault(key, value)
                        : value);
        return new RemoteBroker(
                name,
                url.equals(shown.url) ? old.url : url,
                user,
                password.equals(shown.password) ? old.password : password,
                factoryClass,
                merged,
                allowedClasses,
                old.files);
    }

    /** Hides the passwords of the URLs in a text. */
    public static String mask(String text) {
        return SECRET.matcher(text).replaceAll("$1$2" + MASK);
    }

    /** Throws unless a file can have this name. */
    public static void requireFileName(String file) {
        if (!file.matches("\\w[\\w.+-]{0,99}")) {
            throw Reason.INVALID.because(
                    "BRIDGE_FILE_NAME",
                    "A file name must have 1 to 100 letters, digits, dots, hyphens, plus signs or"
                            + " underscores");
        }
    }

    void validate() {
        Definitions.requireName(name);
        if (files.size() > FILES_MAX
                || (url + user + password + factoryClass + properties + allowedClasses).length()
                        > CHARS_MAX) {
            throw Reason.INVALID.because(
                    "BRIDGE_BROKER_SIZE",
                    "A remote broker may have {0} files, and {1} characters of settings",
                    FILES_MAX,
                    CHARS_MAX);
        }
        if (url.isEmpty() && properties.isEmpty()) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_URL_MISSING",
                            "Enter the broker's URL, or the properties that locate it")
                    .at("url");
        }
        if (url.contains(MASK)) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_URL_MASKED",
                            "The URL has changed, so enter its passwords again")
                    .at("url");
        }
        try {
            ClassAllowList _ = ClassAllowList.parse(allowedClasses);
        } catch (IllegalArgumentException e) {
            throw Reason.INVALID
                    .because(
                            "BRIDGE_CLASS_LIST",
                            "Enter the names of classes or packages, separated by commas")
                    .at("allowedClasses")
                    .causedBy(e);
        }
    }

    /** Describes the definition without its secrets. */
    @Override
    public String toString() {
        return "url=%s user=%s factoryClass=%s properties=%s allowedClasses=%s"
                .formatted(mask(url), user, factoryClass, masked().properties, allowedClasses);
    }
}
