package io.waystation.management.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.notification.RelayTrust;
import io.waystation.management.notification.WebHookFormat;

/** What is set once for the consoles of all nodes. Their texts are checked when they are set. */
public enum Setting {
    /** How full a disk may be, in percent. */
    DISK_PERCENT("90", 1, 100),
    /** How far a replica may be behind its master, in MiB. */
    LAG_MIB("64", 1, 1_000_000),
    /** How much a consumer group may have left to consume. */
    BACKLOG_MESSAGES("100000", 1, 1_000_000_000_000L),
    /** How old the last backup of a broker group may be, in hours; 0: it does not matter. */
    BACKUP_HOURS("0", 0, 100_000),
    /** As {@code MasterRebalancer} waits, in seconds; 0: masters stay where they are. */
    SPREAD_SECONDS("300", 0, 1_000_000),
    /** Address that is told of alarms by HTTP; empty: none. */
    WEB_HOOK(Kind.ADDRESS),
    /** Name of a {@link WebHookFormat}; empty: chosen by the webhook's host. */
    WEB_HOOK_FORMAT(Kind.TEXT),
    /** Signing secret of a DingTalk or Feishu robot. */
    WEB_HOOK_SECRET(Kind.SECRET),
    /** {@code smtp://host:port}, or smtps; empty: no mail is sent. */
    MAIL_SERVER(Kind.ADDRESS),
    /** The mail server's own certificate; see {@link RelayTrust#of}. */
    MAIL_TRUST(Kind.TEXT),
    /** Empty: the mail server asks nobody who they are. */
    MAIL_USER(Kind.TEXT),
    MAIL_PASSWORD(Kind.SECRET),
    /** Empty: the first of the recipients. */
    MAIL_FROM(Kind.TEXT),
    /** Between commas. */
    MAIL_TO(Kind.TEXT);

    /** What is shown of a secret that is set. */
    public static final String HIDDEN = "********";

    private static final String KEY = "setting.";

    /** How it is shown and checked. */
    public enum Kind {
        NUMBER,
        TEXT,
        /**
         * What comes behind the host is shown to whoever may change it, and not in the audit log.
         */
        ADDRESS,
        /** Never shown again. */
        SECRET
    }

    private final Kind kind;
    private final String initial;
    private final long least;
    private final long most;

    Setting(String initial, long least, long most) {
        kind = Kind.NUMBER;
        this.initial = initial;
        this.least = least;
        this.most = most;
    }

    Setting(Kind kind) {
        this.kind = kind;
        initial = "";
        least = 0;
        most = 0;
    }

    public Kind kind() {
        return kind;
    }

    /** What it is while nobody has set it. */
    public String initial() {
        return initial;
    }

    public String key() {
        return KEY + name();
    }

    String in(KeyValues shared) {
        return shared.values().getOrDefault(key(), initial);
    }

    public long numberIn(KeyValues shared) {
        return Long.parseLong(in(shared));
    }

    /** What an operator sees of it. */
    String shown(String text) {
        return kind == Kind.SECRET && !text.isEmpty() ? HIDDEN : text;
    }

    /** What the audit log has of it. */
    String recorded(String text) {
        return name() + "=" + (kind == Kind.ADDRESS ? ServerAddress.host(text) : shown(text));
    }

    /**
     * @param text empty: it is no longer set
     * @throws ManagementException INVALID when it cannot be that
     */
    void check(String text) {
        if (text.isEmpty()) {
            return;
        }
        switch (this) {
            case DISK_PERCENT, LAG_MIB, BACKLOG_MESSAGES, BACKUP_HOURS, SPREAD_SECONDS ->
                    checkNumber(text);
            case WEB_HOOK -> ServerAddress.of(text, WebHook.SCHEMES);
            case MAIL_SERVER -> ServerAddress.of(text, MailServer.SCHEMES);
            case MAIL_FROM, MAIL_TO -> MailServer.people(text);
            case WEB_HOOK_FORMAT -> WebHookFormat.named(text);
            case MAIL_TRUST -> RelayTrust.of(text);
            case MAIL_USER, MAIL_PASSWORD, WEB_HOOK_SECRET -> {}
        }
    }

    private void checkNumber(String text) {
        try {
            long number = Long.parseLong(text);
            if (number >= least && number <= most) {
                return;
            }
        } catch (NumberFormatException e) {
            // Told below, with the range.
        }
        throw new ManagementException(
                Reason.INVALID,
                "%s is a number from %d to %d, not %s".formatted(name(), least, most, text));
    }
}
