package io.waystation.management.resilience;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The recommended operator actions that the resilience check appends to its findings. They match
 * the table in recovery.md.
 */
final class Remedies {
    static final String REPAIR = "Run 'waystation cluster repair'.";
    static final String AFTER_FAULTS = "This clears when all nodes run and are in sync.";
    static final String BEYOND_REPAIR =
            "No repair is possible with the present nodes and strategies: add nodes or zones, or"
                    + " change the group's strategy.";

    private static final Pattern COMMAND = Pattern.compile("'(waystation [a-z-]+ [a-z-]+)");

    private Remedies() {}

    /**
     * Returns an alarm's message followed by the recommended action. The action is omitted if the
     * message already names its command.
     *
     * @param group the affected broker group; empty for an alarm of a node
     */
    static String withRemedy(String kind, String group, String message) {
        String remedy = ofAlarm(kind, group.isEmpty() ? "GROUP" : group);
        Matcher command = COMMAND.matcher(remedy);
        if (command.find() && message.contains(command.group(1))) {
            return message;
        }
        return message + (message.endsWith(".") ? " " : ". ") + remedy;
    }

    private static String ofAlarm(String kind, String group) {
        return switch (kind) {
            case "FOREIGN_CLUSTER" ->
                    "Correct cluster.nodes, or stop the node with the wrong cluster id and run"
                            + " 'waystation node reset' there.";
            case "NODE_REJOINING" ->
                    "Start its peers. If they are gone for good, stop the node and run 'waystation"
                            + " node reset --new-cluster'.";
            case "QUARANTINE", "REPLICA_AHEAD", "VOTER_SUPERSEDED" ->
                    "Recover quarantined messages with 'waystation quarantine republish ID'.";
            case "QUARANTINE_FULL" ->
                    "Republish or export an entry, then run 'waystation quarantine remove ID'.";
            case "DR_NO_PRIMARY" ->
                    "If the primary site is lost, run 'waystation dr failover --to SITE'.";
            case "DR_CONFIGURATION" ->
                    "Correct the cause on that node, and see 'waystation dr status'.";
            case "DR_READ_ONLY_COPY" -> "To accept writes here, run 'waystation dr promote'.";
            case "DR_KEY_EXPIRY" -> "Run 'waystation dr rotate-key' before then.";
            case "DR_SPLIT_BRAIN" ->
                    "Move one site's copy to its quarantine with 'waystation dr reseed --site SITE --group %s'."
                            .formatted(group);
            case "DR_WRITES_REFUSED" ->
                    "Restore the mirror site, or run 'waystation dr set mirrorLoss.%s=continue'."
                            .formatted(group);
            case "DR_LINK", "DR_LAG", "DR_NOT_SYNC", "DR_FAILOVER", "DR_SETTINGS" ->
                    "See 'waystation dr status'.";
            case "ELECTED_WITHOUT_REPLICA" ->
                    "If that node is lost, run 'waystation broker-group remove-replica %s NODE'."
                            .formatted(group);
            case "REPEATED_ELECTIONS" ->
                    "Change it with 'waystation config set cluster.failureDetectionMs=TIME'.";
            case "REPLICA_DAMAGED", "REPLICA_DIVERGED" ->
                    "Check the disk. A healthy replica rebuilds this one; without one, restore a"
                            + " backup.";
            case "VOTER_DAMAGED", "VOTER_REBUILT" ->
                    "Check the disk. The other voters rebuild this one.";
            case "FILE_DAMAGED" -> "See \"Other files\" in docs/scrub.md.";
            case "CLIENT_USERS_MISSING" -> "See \"Lost users\" in docs/security.md.";
            case "CLIENT_CERTIFICATES_MISSING",
                    "CLIENT_CERTIFICATES_NEED_TLS",
                    "CLIENT_CRL_OUTDATED",
                    "CLIENT_CA_EXPIRES" ->
                    "See docs/client-certificates.md.";
            case "SECRETS_LOCKED", "TLS_CA_LOCKED" ->
                    "Start a node that has the key, or run 'waystation secrets unlock'. See"
                            + " docs/secrets.md.";
            case "SECRETS_DISCARDED", "SECRETS_KEY_FILE" -> "See docs/secrets.md.";
            case "SECURITY_CHANGE_HELD" ->
                    "If the change is intended, run 'waystation node confirm-settings NODE'.";
            case "DISK_SLOW", "DISK_STALLED" -> "Check the disk.";
            case "CLIENT_PORT_UNREACHABLE" -> "Check the firewall and the node's certificate.";
            case "GROUP_UNAVAILABLE" -> "Correct that cause; see docs/probes.md.";
            case "DUPLICATE_NODE" -> "To add a node, use 'waystation node join-token', not a copy.";
            case "CLOCK_SKEW" -> "Synchronize the clocks.";
            default -> "See docs/alarms.md.";
        };
    }
}
