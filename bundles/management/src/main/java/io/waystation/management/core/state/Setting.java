package io.waystation.management.core.state;

import io.waystation.controller.KeyValues;
import io.waystation.spi.settings.Scope;
import io.waystation.spi.settings.ValueType;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/**
 * The settings that all consoles share. A constant's name is used both as the key in the store and
 * as the setting's name in the API. {@code ClusterSettings} validates and changes them.
 */
@SuppressWarnings("ImmutableEnumChecker") // A setting declaration is immutable.
public enum Setting {
    DISPLAY_NAME(
            Kind.TEXT,
            "Name of this installation in the console and in notifications. Both sites share it. If"
                    + " empty, cluster.name is shown."),
    DISK_PERCENT(new Whole(1, 100), 90, "Disk usage at which an alarm is raised."),
    LAG_MIB(
            new Whole(1, 1_000_000),
            64,
            "Replication lag of a replica at which an alarm is raised."),
    BACKLOG_MESSAGES(
            new Whole(1, 1_000_000_000_000L),
            100_000,
            "Lag of a consumer group at which an alarm is raised."),
    CONSUMER_DELAY_SECONDS(
            new Whole(0, 1_000_000_000),
            600,
            "Time lag of a consumer group at which an alarm is raised. 0 disables the alarm."),
    DEAD_LETTERS(
            new Whole(0, 1_000_000_000_000L),
            1,
            "Pending dead letters of a consumer group at which an alarm is raised. 0 disables the"
                    + " alarm."),
    JMS_BACKLOG_MESSAGES(
            new Whole(0, 1_000_000_000_000L),
            100_000,
            "Ready and held messages of a JMS destination at which an alarm is raised. 0 disables"
                    + " the alarm."),
    JMS_AGE_SECONDS(
            new Whole(0, 1_000_000_000),
            3_600,
            "Age of a JMS destination's oldest message at which an alarm is raised. 0 disables the"
                    + " alarm."),
    JMS_DEAD_LETTERS(
            new Whole(0, 1_000_000_000_000L),
            1,
            "Depth of a JMS dead-letter queue at which an alarm is raised. 0 disables the alarm."),
    BACKUP_HOURS(
            new Whole(0, 100_000),
            0,
            "Age of a broker group's last backup at which an alarm is raised. 0 disables the"
                    + " alarm."),
    BACKUP_ENCRYPTION(
            Kind.TEXT,
            new ValueType.Choice(List.of("required", "optional")),
            "required",
            "Whether a backup is refused while no passphrase is set, unless it is asked for with"
                    + " --no-encryption. If optional, it is taken unencrypted, and reveals the"
                    + " cluster's secrets."),
    SPREAD_SECONDS(
            new Whole(0, 1_000_000),
            300,
            "How long the cluster must be stable before masters are rebalanced. 0 disables"
                    + " rebalancing."),
    JMS_LINK_ROLE(
            Kind.TEXT,
            new ValueType.Choice(List.of("administrator", "operator")),
            "administrator",
            "Role that may link a JMS destination to a RocketMQ topic, or save a route between"
                    + " destinations. Both give the users of one side access to the other."),
    LOCAL_PASSWORD_RESET(
            Kind.TEXT,
            new ValueType.Choice(List.of("on", "off")),
            "on",
            "Whether the operating-system user of a node may run 'waystation user reset-password'."
                    + " If off, only an administrator can replace a lost password."),
    TRUSTED_PROXIES(
            Kind.TEXT,
            "Addresses or networks of reverse proxies, separated by commas. Only their X-Forwarded"
                    + " and PROXY headers are used, and their requests for /metrics always need a"
                    + " token."),
    SOFAMQ_SIGNATURE(
            Kind.TEXT,
            new ValueType.Choice(List.of("on", "off")),
            "off",
            "Whether brokers accept SOFAMQ's request signature. It covers only a CRC32, so enforce"
                    + " TLS with it."),
    GRPC_NAMESPACES(
            Kind.TEXT,
            new ValueType.Choice(List.of("separate", "shared")),
            "",
            "Whether each namespace of gRPC clients has its own topics and groups, such as"
                    + " dev%orders. If empty, they are separate, except until an upgrade is"
                    + " finalized."),
    WEB_HOOK(Kind.ADDRESS, "URL to which alarms are posted. If empty, none are."),
    WEB_HOOK_FORMAT(
            Kind.TEXT,
            "Message format of the webhook. If empty, it is chosen by the webhook's host."),
    WEB_HOOK_SECRET(Kind.SECRET, "Signing secret of a DingTalk or Feishu robot."),
    MAIL_SERVER(
            Kind.ADDRESS,
            "Mail server for alarms: smtp://host:port or smtps://host:port. If empty, no mail is"
                    + " sent."),
    MAIL_TRUST(
            Kind.TEXT,
            "Identifies the mail server's certificate if no public authority issued it."),
    MAIL_USER(Kind.TEXT, "User name for the mail server. If empty, no authentication is used."),
    MAIL_PASSWORD(Kind.SECRET, "Password for the mail server."),
    MAIL_FROM(Kind.TEXT, "Sender of alarm mail. If empty, the first recipient is used."),
    MAIL_TO(Kind.TEXT, "Recipients of alarm mail, separated by commas."),
    PROTOCOLS(
            Kind.TEXT,
            new ValueType.Text(),
            "all",
            "Protocol plugins whose ports are open on every node: all, none, or names separated by"
                    + " commas, such as grpc.");

    /** The placeholder that is displayed for a secret that is set. */
    public static final String HIDDEN = "********";

    private static final String KEY = "setting.";

    /** Determines how a value is displayed and validated. */
    public enum Kind {
        NUMBER,
        TEXT,
        /** A URL. Administrators see all but its password; the audit log records only its host. */
        ADDRESS,
        /** A secret, which is never displayed after it has been set. */
        SECRET
    }

    private final Kind kind;
    private final io.waystation.spi.settings.Setting declaration;

    Setting(Whole type, long defaultValue, String description) {
        this(Kind.NUMBER, type, Long.toString(defaultValue), description);
    }

    Setting(Kind kind, String description) {
        this(kind, new ValueType.Text(), "", description);
    }

    Setting(Kind kind, ValueType type, String defaultText, String description) {
        this.kind = kind;
        declaration =
                new io.waystation.spi.settings.Setting(
                        Scope.CONSOLE, name(), type, defaultText, description);
    }

    /** Returns the declaration of this setting: its type, default value and description. */
    public io.waystation.spi.settings.Setting declaration() {
        return declaration;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the default value. */
    public String defaultValue() {
        return declaration.defaultText();
    }

    public String key() {
        return KEY + name();
    }

    /** Returns the stored value, or else the default. */
    public String in(KeyValues shared) {
        return shared.values().getOrDefault(key(), defaultValue());
    }

    /** Returns the current value, also while an upgrade's defaults are not stored yet. */
    public String effectiveIn(KeyValueCache store) {
        KeyValues shared = store.current();
        return shared.values().containsKey(key())
                ? in(shared)
                : store.image().defaults().getOrDefault(key(), in(shared));
    }

    public long numberIn(KeyValues shared) {
        return Long.parseLong(in(shared));
    }
}
