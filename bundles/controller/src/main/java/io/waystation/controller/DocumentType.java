package io.waystation.controller;

import io.waystation.controller.conversion.DocumentParts;

import java.util.List;

/**
 * The types of the documents in the {@link KeyValues}. Each has a capacity of its own, so no type
 * can take the space that another one, such as the state of a backup, needs.
 *
 * <p>A key that ends in a dot is the prefix of many documents. The first matching type applies.
 * Keys are stored and must not change.
 */
public enum DocumentType {
    ACCOUNT("account.", Scope.INSTALLATION, Secrecy.PLAIN, 1_000, 320),
    API_TOKEN("token.", Scope.INSTALLATION, Secrecy.PLAIN, 1_000, 64),
    LIMITED_ROLE("limited-role.", Scope.INSTALLATION, Secrecy.PLAIN, 32_000, 128),
    LIMITED_ACCOUNT("limited-account.", Scope.INSTALLATION, Secrecy.PLAIN, 2_000, 224),
    LIMITED_TOKEN("limited-token.", Scope.INSTALLATION, Secrecy.PLAIN, 2_000, 64),
    CLIENT_USER("client-user.", Scope.INSTALLATION, Secrecy.SECRET, 10_000, 5_120),
    ACCESS_CONTROL("access-control", Scope.INSTALLATION, Secrecy.PLAIN, 100),
    CERTIFICATE_MODE("client-certificates.mode", Scope.INSTALLATION, Secrecy.PLAIN, 100),
    CLIENT_AUTHORITIES("client-certificates.ca.0", Scope.INSTALLATION, Secrecy.PLAIN, 160_000),
    CERTIFICATE_MAPPING("client-certificates.mapping.0", Scope.INSTALLATION, Secrecy.PLAIN, 8_000),
    REVOCATION_LISTS("client-certificates.crl.0", Scope.INSTALLATION, Secrecy.PLAIN, 1_000_000),
    NODE_IDENTITY("client-certificates.secret.node.0", Scope.INSTALLATION, Secrecy.SECRET, 16_000),
    LDAP_SETTINGS("sign-in.ldap.secret.0", Scope.INSTALLATION, Secrecy.SECRET, 256_000),
    OIDC_SETTINGS("sign-in.oidc.settings.0", Scope.INSTALLATION, Secrecy.PLAIN, 256_000),
    OIDC_SECRET("sign-in.oidc.secret.0", Scope.INSTALLATION, Secrecy.SECRET, 8_000),
    SYSLOG_TARGET("audit-syslog.target.0", Scope.INSTALLATION, Secrecy.PLAIN, 64_000),
    SYSLOG_KEY("audit-syslog.secret.0", Scope.INSTALLATION, Secrecy.SECRET, 32_000),
    OUTBOUND_AUTHORITIES("outbound.authorities", Scope.INSTALLATION, Secrecy.PLAIN, 80_000),
    CONSOLE_SETTING("setting.", Scope.INSTALLATION, Secrecy.BY_KEY, 1_000, 128),
    QUOTAS("quota.0", Scope.INSTALLATION, Secrecy.PLAIN, 128_000),

    SITE_CONFIGURATION("site-configuration.0", Scope.SITE, Secrecy.SECRET, 64_000),
    SITE_OUTLINE("site-outline.0", Scope.SITE, Secrecy.PLAIN, 64_000),
    OUTBOUND_PROXY("outbound.proxy.settings", Scope.SITE, Secrecy.PLAIN, 16_000),
    OUTBOUND_PASSWORD("outbound.proxy.secret.password", Scope.SITE, Secrecy.SECRET, 4_000),
    BACKUP_SCHEDULE("backups.schedule.0", Scope.SITE, Secrecy.SECRET, 64_000),
    BACKUP_PASSPHRASE("backups.secret.passphrase", Scope.OPERATION, Secrecy.SECRET, 500),
    PLUGIN_CATALOG("plugin-catalog.0", Scope.SITE, Secrecy.PLAIN, 512_000),
    OPTIONAL_PLUGIN("optional-plugin.", Scope.OPERATION, Secrecy.PLAIN, 100, 1),
    MIGRATION("migration", Scope.OPERATION, Secrecy.SECRET, 512_000),
    BRIDGES("bridges", Scope.INSTALLATION, Secrecy.SECRET, 256_000),
    ENCRYPTION_STATE("secrets.", Scope.SITE, Secrecy.PLAIN, 1_000, 16),

    KEY_VERSIONS("dr-version.keys.", Scope.OPERATION, Secrecy.SECRET, 1_500_000, 2_560),
    SECTION_STAMP("dr-version.", Scope.OPERATION, Secrecy.BY_KEY, 1_000, 16),
    PAIRING("dr-pairing", Scope.OPERATION, Secrecy.PLAIN, 100),
    JOIN_TOKENS("join-tokens", Scope.OPERATION, Secrecy.PLAIN, 64_000),
    RUNNING_OPERATIONS("operations.running", Scope.OPERATION, Secrecy.PLAIN, 256_000),
    ENDED_OPERATIONS("operations.ended", Scope.OPERATION, Secrecy.PLAIN, 64_000),
    BACKUP_HISTORY("backups.state.0", Scope.OPERATION, Secrecy.PLAIN, 512_000),
    LAST_BACKUP("backup.", Scope.OPERATION, Secrecy.PLAIN, 1_000, 128),
    RESTORE_STATE("restore", Scope.OPERATION, Secrecy.PLAIN, 1_000, 4),
    RESTORE_FAILURE("restore.failure", Scope.OPERATION, Secrecy.PLAIN, 1_000, 4),
    RESTORE_IMPORT("restored.", Scope.OPERATION, Secrecy.PLAIN, 1_000, 4),
    ALARM_HANDLING("alarm-handling", Scope.OPERATION, Secrecy.PLAIN, 256_000),
    CERTIFICATE_EXPIRY("certificate.", Scope.OPERATION, Secrecy.PLAIN, 1_000, 128),

    /** The documents that this release does not know. */
    OTHER("", Scope.SITE, Secrecy.BY_KEY, 1_000, 256);

    /** Who gets the documents of a type, besides the nodes of the cluster. */
    public enum Scope {
        /** Backups and the other site. */
        INSTALLATION,
        /** Only backups. */
        SITE,
        /** Nobody: they record the cluster's own work. */
        OPERATION
    }

    /** Whether the documents of a type are encrypted at rest. */
    public enum Secrecy {
        PLAIN,
        SECRET,
        /** Only some are, depending on their key. */
        BY_KEY
    }

    /** The prefix of limited roles and their holders. */
    public static final String LIMITED_PREFIX = "limited-";

    private static final List<DocumentType> ALL = List.of(values());

    private final String key;
    private final Scope scope;
    private final Secrecy secrecy;
    private final int charsMax;
    private final int capacityKiB;

    /** Declares a single ASCII document. Encryption makes it a third longer. */
    DocumentType(String key, Scope scope, Secrecy secrecy, int charsMax) {
        this(
                key,
                scope,
                secrecy,
                charsMax,
                1 + charsMax / (secrecy == Secrecy.PLAIN ? 1_000 : 750));
    }

    DocumentType(String key, Scope scope, Secrecy secrecy, int charsMax, int capacityKiB) {
        this.key = key;
        this.scope = scope;
        this.secrecy = secrecy;
        this.charsMax = charsMax;
        this.capacityKiB = capacityKiB;
    }

    /** Returns the type of a stored entry. */
    public static DocumentType of(String key) {
        String document = DocumentParts.documentOf(key);
        for (DocumentType type : ALL) {
            if (type.key.endsWith(".")
                    ? document.startsWith(type.key)
                    : document.equals(type.key)) {
                return type;
            }
        }
        return OTHER;
    }

    /** Returns the key of the only document, or the prefix of all keys. */
    public String key() {
        return key;
    }

    public Scope scope() {
        return scope;
    }

    public Secrecy secrecy() {
        return secrecy;
    }

    /** Returns the maximum length of one document, before encryption. */
    public int charsMax() {
        return charsMax;
    }

    /** Returns the maximum UTF-8 size of all stored keys and documents of this type. */
    public long capacityBytes() {
        return capacityKiB * 1_024L;
    }
}
