package io.waystation.management.lifecycle.resilience;

import io.waystation.spi.text.Text;

import java.text.MessageFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * One result of the resilience check.
 *
 * @param group the affected broker group; empty if the finding concerns the cluster
 * @param subjects the nodes, zones or ports that cause it
 * @param message the finding and its remedy, in English
 */
public record Finding(
        Kind kind, Severity severity, String group, List<Text> subjects, String message) {

    /** Starts the code of a finding that another message quotes. */
    public static final String CODE_PREFIX = "FINDING_";

    Finding withDetail(String detail) {
        return new Finding(kind, severity, group, subjects, (message + " " + detail).strip());
    }

    /** Returns the message with a code, unless it has details beyond its kind's wording. */
    public Text text() {
        Text summary =
                Text.of(
                        CODE_PREFIX + kind,
                        kind.pattern.replace("''", "'"),
                        group,
                        Text.join(", ", subjects));
        return message.equals(summary.toString()) ? summary : Text.plain(message);
    }

    /** The importance of a finding, highest first. */
    public enum Severity {
        ERROR,
        WARNING,
        INFO
    }

    /** The type of a finding. The names are part of the HTTP API. */
    public enum Kind {
        NODE_UNREACHABLE(Severity.ERROR, "Unreachable nodes: {1}. Start or decommission them."),
        VOTER_STOPPED(
                Severity.ERROR,
                "The controller voter has stopped on {1}. Check the disk space and the log there."),
        NO_CONTROLLER(
                Severity.ERROR,
                "The controller has no leader. Start a majority of the voters. If they have lost"
                        + " their data, run ''waystation cluster recover'' on a surviving voter."),
        NO_MASTER(
                Severity.ERROR,
                "Group {0} has no master. Start its nodes. If no in-sync replica can return, see"
                        + " ''waystation broker-group elect-unclean {0} --dry-run''."),
        OUT_OF_SYNC(
                Severity.WARNING,
                "Group {0} has replicas that are not in sync: {1}. They catch up while their nodes"
                    + " run. If a node is lost, run ''waystation broker-group remove-replica {0}"
                    + " NODE''."),
        STANDALONE(
                Severity.WARNING,
                "The cluster has one node. Three nodes are needed to survive the loss of one."),
        NODE_STOPS_CONTROLLER(
                Severity.ERROR,
                "The controller loses its quorum without any one of these nodes: {1}. It needs"
                        + " three running voters."),
        NODE_STOPS_ROUTING(Severity.ERROR, "The only running name server is on node {1}."),
        NODE_STOPS_WRITES(
                Severity.ERROR,
                "Group {0} stops accepting messages without any one of these nodes: {1}."),
        NODE_LOSES_MESSAGES(
                Severity.ERROR,
                "Group {0} can acknowledge a message that only one node stores. It needs three"
                        + " replicas, and sync with minInSync=2 or raft."),
        ZONE_STOPS_CONTROLLER(
                Severity.ERROR,
                "The controller loses its quorum without any one of these zones: {1}. It needs"
                        + " voters in three zones; the third can be a tie-breaker."),
        ZONE_STOPS_ROUTING(Severity.ERROR, "All running name servers are in zone {1}."),
        ZONE_STOPS_WRITES(
                Severity.ERROR,
                "Group {0} stops accepting messages without any one of these zones: {1}. It needs"
                        + " more replicas elsewhere; raft needs three zones."),
        ZONE_LOSES_MESSAGES(
                Severity.ERROR,
                "Group {0} can lose acknowledged messages if one of these zones fails: {1}. It"
                    + " needs sync or raft with minZones=2, and in-sync replicas in two zones."),
        ZONE_PAUSES_WRITES(
                Severity.INFO,
                "As configured, group {0} is read-only while any of these zones is down: {1}."),
        DEGRADES(
                Severity.INFO,
                "As configured, group {0} keeps writing with fewer copies after a failure. A second"
                        + " failure can lose those messages."),
        STRATEGY_LIMIT(
                Severity.WARNING,
                "The strategy of group {0} limits its replicas to {1}, so a repair cannot make it"
                        + " resilient. That needs sync or raft."),
        SINGLE_ZONE(Severity.INFO, "All nodes are in one zone."),
        MASTERS_UNBALANCED(
                Severity.WARNING,
                "Masters are concentrated on {1}. Run ''waystation node balance''."),
        VIP_PORT_OVERLAP(
                Severity.WARNING,
                "{1}. Clients that use the VIP channel may fail. To move the port, run: waystation"
                        + " broker-group move-port {0}"),
        NOT_PROBED(
                Severity.WARNING,
                "The client port {1} of group {0} is not probed, because no other node has reached"
                        + " it. Unless it is behind NAT, check the firewall and the certificate."),
        ALARM(Severity.ERROR, "Active alarm: {1}."),
        ADVISORY_ALARM(Severity.WARNING, "Active alarm: {1}."),
        SETTINGS_DIFFER(
                Severity.WARNING,
                "The nodes differ in settings that they should share: {1}. Save one value for all"
                        + " nodes under Settings > Nodes, or with ''waystation settings set''."),
        ACCESS_NOT_CHOSEN(
                Severity.WARNING,
                "These nodes refuse all clients, because they are on a network and nobody has"
                    + " chosen between keys and anonymous access: {1}. Run ''waystation setup'', or"
                    + " ''waystation client-user access-control on|off''."),
        ACCESS_ANONYMOUS(
                Severity.WARNING,
                "Access is anonymous: anyone who reaches these nodes can send, receive and"
                        + " administer: {1}. Create client users, and run ''waystation client-user"
                        + " access-control on''."),
        ACCESS_PLAINTEXT(
                Severity.WARNING,
                "These nodes accept plaintext from the network, which exposes messages and"
                        + " passwords: {1}. See ''waystation tls mode''."),
        CLIENTS_AWAIT_ELECTION(
                Severity.INFO,
                "A failed master is replaced after about {1} s (cluster.failureDetectionMs). JMS"
                        + " and Waystation''s client resume then."),
        CLIENTS_AWAIT_ROUTES(
                Severity.INFO,
                "For RocketMQ''s clients, a topic can depend on one node, the master of its group"
                    + " ({1}). If its process dies, a default client fails to send for up to 30 s"
                    + " after the election; if its machine goes silent, for up to 60 s. Put a load"
                    + " balancer in front with ''waystation cluster load-balancer'', set a floating"
                    + " address, or run ''waystation cluster spread TOPIC... --dry-run''."),
        CLIENTS_RETRY(
                Severity.INFO,
                "On topics that span several masters ({1}), RocketMQ''s default client retries"
                    + " unordered, synchronous sends on another if a process dies. Other sends fail"
                    + " for up to 30 s after the election. If a machine goes silent, its share of"
                    + " all sends times out for up to 60 s; a load balancer or a floating address"
                    + " prevents that."),
        CLIENTS_FOLLOW_ADDRESS(
                Severity.INFO,
                "With a load balancer or a floating address ({1}), RocketMQ''s default client"
                    + " resumes all sends within seconds of the election, also if a machine goes"
                    + " silent."),
        CLIENTS_UNKNOWN(
                Severity.INFO,
                "What clients would see during a failover is unknown, because a master does not"
                        + " respond."),
        SITE_PAIRING(
                Severity.WARNING, "The pairing waits for its token to be entered at site {1}."),
        SITE_WITNESS(
                Severity.INFO,
                "This node is the witness of two sites. Check the sites and their backups at a node"
                        + " of either site."),
        SITE_NODE_UNREACHABLE(
                Severity.WARNING,
                "The link does not reach these nodes: {1}. An automatic failover needs the witness"
                        + " and a majority of the mirror''s nodes."),
        SITE_MIRROR_DOWN(
                Severity.WARNING,
                "The mirror of group {0} does not follow ({1}). See ''waystation dr status''."),
        SITE_NOT_SYNCHRONOUS(
                Severity.WARNING,
                "Group {0} is configured as synchronous, but a site failover now can lose"
                        + " messages."),
        SITE_GAP(Severity.WARNING, "{1}"),
        SITE_TLS_DIFFERS(
                Severity.WARNING,
                "The sites have different TLS modes ({1}), so clients can fail after a failover."
                    + " Set the same mode at both with ''waystation tls mode'', and give clients"
                    + " the output of ''waystation tls ca''."),
        SITE_SETTING_DIFFERS(
                Severity.WARNING,
                "A setting differs between the sites: {1}. Give it the same value on all nodes."),
        SITE_CA_REPLACED(
                Severity.WARNING,
                "Site {1} has a new CA, so clients with the former one cannot connect there. Give"
                        + " them the output of ''waystation tls ca'', and then run ''waystation dr"
                        + " confirm-ca''."),
        SITE_NOT_MERGED(
                Severity.WARNING,
                "These users and settings differ between the sites: {1}. They follow within"
                    + " seconds; otherwise the log of the first group''s master at each site says"
                    + " why."),
        SITE_BRIDGES_DIFFER(
                Severity.WARNING,
                "These JMS bridges are missing or different at one site, so they would not continue"
                    + " as they are after a failover: {1}. Create, pause and delete bridges at both"
                    + " sites."),
        SITE_NOT_COMPARED(Severity.WARNING, "The settings of the sites cannot be compared: {1}"),
        SITES_UNKNOWN(Severity.WARNING, "The state of the sites is unknown: {1}"),
        SITE_LOSES_MESSAGES(
                Severity.INFO,
                "As configured, group {0} is mirrored asynchronously, and can lose its newest"
                    + " messages with site {1}. To prevent that, run ''waystation dr set mode=sync"
                    + " --group {0}''."),
        SITE_NOT_MIRRORED(
                Severity.INFO,
                "As configured, group {0} is not mirrored, and is lost with this site."),
        SITE_PAUSES_WRITES(
                Severity.INFO, "As configured, group {0} refuses writes while its mirror is lost."),
        SITE_FAILOVER_MANUAL(
                Severity.INFO,
                "Without a witness, a site failover needs an operator. To add one, run ''waystation"
                        + " dr set witness=HOST''."),
        SITE_FAILOVER_ASYNCHRONOUS(
                Severity.INFO,
                "These groups are asynchronous, so their site failover needs an operator despite"
                    + " the witness: {1}. Run ''waystation dr set mode=sync'', or accept the loss"
                    + " with ''waystation dr set failoverLoss=accept''."),
        NO_RECOVERY_PASSPHRASE(
                Severity.WARNING,
                "The stored secrets are lost if every node loses etc/secrets.keys. Run"
                        + " ''waystation secrets set-passphrase''."),
        BACKUP_MISSING(
                Severity.WARNING,
                "These groups have no verified cluster backup: {1}. Set a backup schedule; backups"
                        + " of single nodes are not counted."),
        BACKUP_OLD(
                Severity.WARNING,
                "The newest verified cluster backup of these groups is too old: {1}. See the backup"
                        + " history for the cause."),
        BACKUPS_UNKNOWN(Severity.WARNING, "The state of the backups is unknown: {1}");

        private final Severity severity;
        private final String pattern;

        Kind(Severity severity, String pattern) {
            this.severity = severity;
            this.pattern = pattern;
        }

        /** Returns whether this kind concerns sites or backups, which a repair does not change. */
        public boolean concernsDisasters() {
            return compareTo(SITE_PAIRING) >= 0;
        }

        /** Returns whether this kind concerns who may connect, which a repair does not change. */
        public boolean concernsAccess() {
            return name().startsWith("ACCESS_");
        }

        /** Returns whether this kind is advice on what clients see during a failover. */
        public boolean concernsClients() {
            return name().startsWith("CLIENTS_");
        }

        /** Returns a finding of this kind. A subject is a name, or a {@link Text}. */
        Finding of(String group, List<?> subjects) {
            return new Finding(
                    this,
                    severity,
                    group,
                    subjects.stream().map(Text::valueOf).toList(),
                    MessageFormat.format(pattern, group, Text.join(", ", subjects).toString()));
        }

        /**
         * Returns a finding of this kind for the given subjects, or an empty stream if there are no
         * subjects.
         */
        Stream<Finding> ifAny(String group, List<String> subjects) {
            return subjects.isEmpty() ? Stream.empty() : Stream.of(of(group, subjects));
        }
    }
}
