package io.waystation.management;

import io.waystation.management.ManagementException.Reason;
import io.waystation.spi.text.Text;

/**
 * The errors that several features share. A constant's name is its code. Declare an error that has
 * one throw site there instead, with {@link Reason#because}.
 */
public enum Rejection {
    ALREADY_DECOMMISSIONING(Reason.INVALID, "Node {0} is already being decommissioned"),
    CERTIFICATE_EXPIRED(Reason.INVALID, "the certificate {0} expired at {1}"),
    DEFINED_TWICE(Reason.INVALID, "{0} is defined twice"),
    DESTINATION_NAME(
            Reason.INVALID,
            "A destination name must have 1 to 255 characters and no control characters",
            "name"),
    FILE_UNREADABLE(Reason.FAILED, "Cannot read {0}: {1}"),
    NODE_NOT_READY(Reason.FAILED, "This node is starting or stopping"),
    NO_BROKER_GROUP(Reason.NOT_FOUND, "There is no broker group {0}"),
    NO_GROUP(Reason.NOT_FOUND, "There is no group {0}"),
    NO_MASTER(Reason.FAILED, "Broker group {0} has no master"),
    NO_NODE(Reason.NOT_FOUND, "There is no node {0}"),
    PAIRING_CLUSTER_NAME(Reason.INVALID, "Set cluster.name to {0}, as at the primary site"),
    PAIRING_NODES_UNREACHABLE(
            Reason.INVALID, "Pairing needs all nodes, but {0} do not respond. Start them"),
    PLUGIN_NOT_WRITTEN(Reason.FAILED, "Cannot write the plugin: {0}"),
    SHUTTING_DOWN(Reason.FAILED, "The node is shutting down"),
    SITE_FORMING(
            Reason.INVALID,
            "A node has not joined its cluster yet. Start all nodes, and check 'waystation cluster"
                    + " status'"),
    SITE_NAME_FIXED(
            Reason.INVALID, "This cluster is site {0}, and a site's name cannot change", "site"),
    SITE_NOT_READY(Reason.FAILED, "This node is starting or stopping; try again"),
    TOO_MANY_CHANGES(Reason.FAILED, "Too many concurrent changes; try again"),
    TOO_MANY_QUOTAS(Reason.INVALID, "A cluster can have {0} quotas; delete one first"),
    UNKNOWN_TOPIC(Reason.NOT_FOUND, "There is no topic {0}", "topic"),
    INTERRUPTED(Reason.FAILED, "The request was interrupted"),
    SESSION_ENDED(Reason.NOT_SIGNED_IN, "The session has ended; sign in again"),
    BACKUP_IN_PROGRESS(Reason.CONFLICT, "Another backup is in progress; retry later"),
    RESTORE_IN_PROGRESS(Reason.CONFLICT, "A restore is in progress; retry when it has finished"),
    NO_BACKUP_TARGET(
            Reason.INVALID, "The cluster has no backup target; set the backup schedule first"),
    BACKUP_CANCELLED(Reason.CONFLICT, "The backup was cancelled or taken over"),
    TARGET_CORRUPTS(
            Reason.FAILED,
            "The target did not return the object {0} as it was written; check the target's"
                    + " storage"),
    CONFIRMATION_REQUIRED(Reason.INVALID, "Type {0} to confirm it", "confirmation"),
    ALREADY_EXISTS(Reason.CONFLICT, "The name {0} is already in use", "name"),
    ZONE_NAME(
            Reason.INVALID,
            "A zone name must have 1 to 63 letters, digits or the characters . _ - and start with a"
                    + " letter or digit, for example room-1",
            "zone"),
    MODIFIED(Reason.CONFLICT, "Another user has changed this entry; reload it. Current value: {0}"),
    LAST_CLIENT_USER(
            Reason.INVALID, "The last client user cannot be removed while access control is on"),
    NO_CLIENT_USERS(Reason.INVALID, "Add a client user before you enable access control"),
    PROXY_ADDRESS(
            Reason.INVALID,
            "The proxy {0} must be an IP address, or a network such as 10.1.2.0/24"),
    TOO_MANY_PROXIES(
            Reason.INVALID, "At most {0} proxies can be listed; use networks such as 10.1.2.0/24"),
    TOO_MANY_CLIENT_USERS(Reason.INVALID, "A cluster can have at most {0} client users"),
    CLIENT_USER_BATCH(Reason.INVALID, "Add 1 to {0} client users at a time", "users"),
    ROTATION_IN_PROGRESS(
            Reason.CONFLICT,
            "The previous secret key of {0} is still valid; retire it first, or replace the new"
                    + " key"),
    SAME_SECRET_KEY(Reason.INVALID, "The new secret key must differ from the existing ones"),
    NO_PREVIOUS_KEY(Reason.NOT_FOUND, "Client user {0} has no previous secret key"),
    KEY_VALIDITY(Reason.INVALID, "The previous secret key can stay valid for 0 to {0} days"),
    NO_RECEIVERS(Reason.INVALID, "Save a webhook URL or a mail server and recipients first"),
    USER_NAME(
            Reason.INVALID,
            "A user name must have 1 to 63 letters, digits or the characters . _ @ - and start with"
                    + " a letter or digit",
            "name"),
    TOKEN_NAME(
            Reason.INVALID,
            "A token name must have 1 to 50 letters, digits or the characters . _ - and start with"
                    + " a letter or digit",
            "name"),
    TOKEN_MISSING(
            Reason.NOT_SIGNED_IN,
            "The token is missing or expired; sign in with POST /api/v1/session"),
    DIRECTORY_UNAVAILABLE(
            Reason.FAILED,
            "The directory is unavailable. Try again later, or sign in with a local account"),
    PROVIDER_UNAVAILABLE(
            Reason.FAILED,
            "The token cannot be verified, because the identity provider is unavailable. Try again"
                    + " later"),
    BUSY(Reason.FAILED, "The node is busy with other requests; retry later"),
    REQUEST_SIZE(Reason.INVALID, "The request is larger than {0}"),
    REQUEST_RATE(Reason.INVALID, "The request arrived at less than {0} KiB per second"),
    REQUEST_MEMORY(
            Reason.INVALID,
            "The request needs more than {0} of memory; split it, or give the node a larger heap"),
    EXTERNAL_PASSWORD(Reason.INVALID, "Change your password at your identity provider"),
    NO_ACCOUNT(Reason.NOT_FOUND, "User {0} does not exist; the administrators are {1}"),
    LOCAL_RESET_DISABLED(
            Reason.NOT_ALLOWED,
            "The setting LOCAL_PASSWORD_RESET is off, so only an administrator can reset a"
                    + " password"),
    ALREADY_SET_UP(Reason.CONFLICT, "An administrator already exists; sign in instead"),
    LAST_ADMINISTRATOR(Reason.INVALID, "The last administrator cannot be removed or demoted"),
    ROLE_REQUIRED(Reason.NOT_ALLOWED, "This action requires the role {0}"),
    LINK_RESTRICTED(
            Reason.NOT_ALLOWED,
            "Only an administrator may link a JMS destination to a RocketMQ topic, because the link"
                    + " grants access to both; see the setting JMS_LINK_ROLE",
            "rocketmqTopic"),
    ROUTE_RESTRICTED(
            Reason.NOT_ALLOWED,
            "Only an administrator may save a route, because it grants access to its destinations;"
                    + " see the setting JMS_LINK_ROLE"),
    PASSWORD_LENGTH(Reason.INVALID, "A password must have {0} to {1} characters", "password"),
    PASSPHRASE_LENGTH(
            Reason.INVALID, "A recovery passphrase must have {0} to {1} characters", "passphrase"),
    WRONG_PASSPHRASE(Reason.INVALID, "The recovery passphrase is incorrect", "passphrase"),
    NO_PASSPHRASE(Reason.INVALID, "No recovery passphrase has been set"),
    SECRETS_READABLE(
            Reason.INVALID, "All secrets can be decrypted, so there is nothing to discard"),
    NODE_MAY_HAVE_KEY(
            Reason.CONFLICT,
            "Node {0} does not respond and may have the key; start it, or name it as a node to"
                    + " ignore"),
    MEMBERS_CONNECTED(Reason.CONFLICT, "The consumer group has connected members; stop them first"),
    OFFSETS_CHANGED(Reason.CONFLICT, "The offsets have changed since the preview; preview again"),
    RESERVED_TOPIC(Reason.INVALID, "The topic name {0} is reserved for the system", "name"),
    NO_TOPIC(Reason.NOT_FOUND, "Topic {0} does not exist", "topic"),
    NOT_A_BUNDLE(
            Reason.INVALID,
            "The file is not an OSGi bundle: its manifest has no Bundle-SymbolicName"),
    NOT_A_JAR(Reason.INVALID, "The file is not a JAR, or its manifest is not the first entry");

    private final Reason reason;
    private final String template;
    private final String field;

    Rejection(Reason reason, String template) {
        this(reason, template, "");
    }

    Rejection(Reason reason, String template, String field) {
        this.reason = reason;
        this.template = template;
        this.field = field;
    }

    /** Creates the exception, with the values of the message's placeholders. */
    public ManagementException exception(Object... arguments) {
        return new ManagementException(reason, text(arguments));
    }

    /** Returns the message alone, for example as an obstacle of a plan. */
    public Text text(Object... arguments) {
        return Text.of(name(), template, arguments).at(field);
    }
}
