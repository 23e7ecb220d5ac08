package io.waystation.management.security.directory;

import com.unboundid.ldap.sdk.DN;
import com.unboundid.ldap.sdk.Filter;
import com.unboundid.ldap.sdk.LDAPException;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.Outbound;

import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;

/** Validates {@link DirectorySettings} without contacting a server. Stateless. */
final class SettingsCheck {
    private static final int SERVERS_MAX = 5;
    private static final int TEXT_CHARS_MAX = 500;
    private static final int CA_CHARS_MAX = 16_000;
    private static final int TIMEOUT_MS_MIN = 100;
    private static final int TIMEOUT_MS_MAX = 10_000;
    private static final Pattern ATTRIBUTE = Pattern.compile("[A-Za-z][A-Za-z0-9-]*");

    /** Matches the placeholders for the user name that other products' filters contain. */
    private static final Pattern PLACEHOLDER = Pattern.compile("%s|%u|\\{(0|\\{?\\w*name\\w*)}");

    private SettingsCheck() {}

    /**
     * Returns the requested settings, with the stored bind password in place of its placeholder.
     *
     * @throws ManagementException INVALID, naming the first setting that is wrong
     */
    static DirectorySettings complete(
            DirectorySettings requested, Optional<DirectorySettings> stored) {
        checkSizes(requested);
        requested.servers().forEach(DirectoryServer::parse);
        SSLContext unusedIfReadable = Outbound.NONE.tls(requested.caCertificate());
        checkSearch(requested);
        checkGroups(requested);
        DirectorySettings settings = requested.withBindPassword(bindPassword(requested, stored));
        if (settings.bindDn().isEmpty() != settings.bindPassword().isEmpty()) {
            throw Reason.INVALID
                    .because(
                            "LDAP_BIND_INCOMPLETE",
                            "Enter both the bind account and its password, or neither")
                    .at("bindPassword");
        }
        return settings;
    }

    /** The stored password is sent only to the servers for which it was entered. */
    private static String bindPassword(
            DirectorySettings requested, Optional<DirectorySettings> stored) {
        if (!requested.bindPassword().equals(DirectorySettings.HIDDEN)) {
            return requested.bindPassword();
        }
        if (requested.bindDn().isEmpty() || stored.isEmpty()) {
            return "";
        }
        DirectorySettings before = stored.get();
        if (!before.servers().containsAll(requested.servers())
                || !before.caCertificate().equals(requested.caCertificate())
                || !before.bindDn().equals(requested.bindDn())) {
            throw Reason.INVALID
                    .because(
                            "LDAP_BIND_PASSWORD_REQUIRED",
                            "Enter the bind password again when you change the servers, the CA or"
                                    + " the bind account")
                    .at("bindPassword");
        }
        return before.bindPassword();
    }

    private static void checkSizes(DirectorySettings settings) {
        if (settings.servers().isEmpty() || settings.servers().size() > SERVERS_MAX) {
            throw Reason.INVALID
                    .because("LDAP_SERVER_COUNT", "Enter 1 to {0} directory servers", SERVERS_MAX)
                    .at("servers");
        }
        if (settings.timeoutMs() < TIMEOUT_MS_MIN || settings.timeoutMs() > TIMEOUT_MS_MAX) {
            throw Reason.INVALID
                    .because(
                            "LDAP_TIMEOUT_RANGE",
                            "The directory timeout must be {0} to {1} ms",
                            TIMEOUT_MS_MIN,
                            TIMEOUT_MS_MAX)
                    .at("timeoutMs");
        }
        Stream<String> texts =
                Stream.of(
                        settings.bindDn(),
                        settings.bindPassword(),
                        settings.userBase(),
                        settings.userAttribute(),
                        settings.userFilter(),
                        settings.groupBase());
        if (settings.caCertificate().length() > CA_CHARS_MAX
                || Stream.concat(texts, settings.servers().stream())
                        .anyMatch(text -> text.length() > TEXT_CHARS_MAX)) {
            throw Reason.INVALID.because(
                    "LDAP_SETTING_LENGTH",
                    "A directory setting may have {0} characters, and the CA certificates {1}",
                    TEXT_CHARS_MAX,
                    CA_CHARS_MAX);
        }
    }

    private static void checkSearch(DirectorySettings settings) {
        if (dn(settings.userBase()).isEmpty()) {
            throw Reason.INVALID
                    .because(
                            "LDAP_USER_BASE",
                            "The user base must be a distinguished name, such as"
                                    + " ou=people,dc=example,dc=com")
                    .at("userBase");
        }
        if (!ATTRIBUTE.matcher(settings.effectiveUserAttribute()).matches()) {
            throw Reason.INVALID
                    .because(
                            "LDAP_USER_ATTRIBUTE",
                            "The user name attribute must be the name of one attribute, such as"
                                    + " uid")
                    .at("userAttribute");
        }
        if (PLACEHOLDER.matcher(settings.userFilter()).find()) {
            throw Reason.INVALID
                    .because(
                            "LDAP_FILTER_PLACEHOLDER",
                            "The user filter takes no placeholder; the user name is matched against"
                                    + " the user name attribute")
                    .at("userFilter");
        }
        Filter _ = userFilter(settings);
    }

    static Filter userFilter(DirectorySettings settings) {
        try {
            return Filter.create(settings.effectiveUserFilter());
        } catch (LDAPException e) {
            throw Reason.INVALID
                    .because(
                            "LDAP_USER_FILTER",
                            "The user filter must be an LDAP filter, such as (objectClass=person)")
                    .at("userFilter");
        }
    }

    private static void checkGroups(DirectorySettings settings) {
        DN base =
                dn(settings.groupBase())
                        .orElseThrow(() ->
                                Reason.INVALID
                                        .because(
                                                "LDAP_GROUP_BASE",
                                                "The group base must be a distinguished"
                                                        + " name, such as"
                                                        + " ou=groups,dc=example,dc=com")
                                        .at("groupBase"));
        settings.roles().validate();
        for (String group : settings.roles().groups()) {
            if (dn(group).filter(dn -> dn.isDescendantOf(base, true)).isEmpty()) {
                throw Reason.INVALID.because(
                        "LDAP_GROUP_NAME",
                        "The group '{0}' must be a full distinguished name below the group base",
                        group);
            }
        }
    }

    /** Parses a distinguished name; returns empty if it is blank or malformed. */
    static Optional<DN> dn(String text) {
        try {
            return Optional.of(new DN(text)).filter(dn -> !dn.isNullDN());
        } catch (LDAPException e) {
            return Optional.empty();
        }
    }
}
