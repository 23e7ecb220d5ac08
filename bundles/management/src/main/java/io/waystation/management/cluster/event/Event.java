package io.waystation.management.cluster.event;

import io.waystation.management.Change;
import io.waystation.management.cluster.MasterChange;
import io.waystation.management.cluster.RoleChange;
import io.waystation.management.core.audit.AuditRecord;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Something that happened to the cluster. It names no user, because only administrators may read
 * the audit log. Immutable.
 *
 * @param atMs the time in epoch milliseconds; 0 if it is unknown
 * @param subject the broker group, node, site, backup or alarm; empty for the whole cluster
 * @param before the previous master or primary site, or when an alarm began; otherwise empty
 * @param after the new master or primary site, or where an alarm occurred; otherwise empty
 * @param reason the {@link RoleChange#reason} of a master change; otherwise empty
 * @param downtimeMs for how long the group accepted no messages; -1 if it is unknown
 */
public record Event(
        long atMs,
        Kind kind,
        String subject,
        String before,
        String after,
        String reason,
        long downtimeMs) {

    private static final Pattern MASTER_CHANGE =
            Pattern.compile("(\\S*) reason=(.*) atMs=(\\d+) downtimeMs=(-?\\d+)");

    /** What the subject of an event names. */
    public enum Subject {
        BROKER_GROUP,
        NODE,
        OTHER,
        NONE
    }

    /** The kinds of events. They are named as their action in the audit log. */
    public enum Kind {
        MASTER_CHANGE(Subject.BROKER_GROUP),
        SITE_FAILOVER(Subject.BROKER_GROUP),
        SITE_SWITCHOVER(Subject.BROKER_GROUP),
        SITE_PAIRED(Subject.OTHER),
        SITE_UNPAIRED(Subject.OTHER),
        RESEED_MIRROR(Subject.BROKER_GROUP),
        RESTORE_DECIDED(Subject.OTHER),
        RESTORE_TOPIC(Subject.OTHER),
        RELEASE_SPACE(Subject.BROKER_GROUP),
        CREATE_BROKER_GROUP(Subject.BROKER_GROUP),
        DELETE_BROKER_GROUP(Subject.OTHER),
        ADD_REPLICA(Subject.BROKER_GROUP),
        REMOVE_REPLICA(Subject.BROKER_GROUP),
        NODE_JOINED(Subject.NODE),
        NODE_REMOVED(Subject.OTHER),
        DRAIN_NODE(Subject.NODE),
        UNDRAIN_NODE(Subject.NODE),
        RESTART_NODE(Subject.NODE),
        REPLACE_NODE(Subject.NODE),
        DECOMMISSION_NODE(Subject.OTHER),
        APPLY_NODE_SETTINGS(Subject.NONE),
        UPGRADE_CLUSTER(Subject.NONE),
        FINALIZE_UPGRADE(Subject.NONE),
        ALARM_ENDED(Subject.OTHER);

        private final Subject subject;

        Kind(Subject subject) {
            this.subject = subject;
        }

        public Subject subject() {
            return subject;
        }

        boolean isSiteChange() {
            return this == SITE_FAILOVER || this == SITE_SWITCHOVER;
        }
    }

    static Event of(MasterChange master) {
        RoleChange change = master.change();
        return new Event(
                master.atMs(),
                Kind.MASTER_CHANGE,
                master.group(),
                change.before(),
                change.master(),
                change.reason(),
                change.withoutServiceMs());
    }

    /** Returns a master change in the form of an audit record, which {@link #of} reads again. */
    Change toChange() {
        return new Change(
                subject,
                before,
                "%s reason=%s atMs=%d downtimeMs=%d".formatted(after, reason, atMs, downtimeMs));
    }

    static Event of(Kind kind, AuditRecord record) {
        Matcher master = MASTER_CHANGE.matcher(record.after());
        if (kind == Kind.MASTER_CHANGE && master.matches()) {
            return new Event(
                    Long.parseLong(master.group(3)),
                    kind,
                    record.target(),
                    record.before(),
                    master.group(1),
                    master.group(2),
                    Long.parseLong(master.group(4)));
        }
        if (kind == Kind.ALARM_ENDED) {
            return new Event(
                    record.atMs(), kind, record.target(), record.before(), record.after(), "", -1);
        }
        return new Event(
                record.atMs(),
                kind,
                kind.subject == Subject.NONE ? "" : record.target(),
                kind.isSiteChange() ? record.before() : "",
                kind.isSiteChange() ? SiteEpochRecorder.primaryIn(record) : "",
                "",
                -1);
    }
}
