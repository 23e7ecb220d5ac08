package io.waystation.management;

import org.jspecify.annotations.Nullable;

import java.util.Optional;

/**
 * Everything that can be done, with the role that it takes at least, and the one that it takes to
 * see beforehand what it would do. {@code docs/console.md} ends with a table of them.
 */
public enum Action {
    SEE_CLUSTER(Role.VIEWER),
    SEE_SETTINGS(Role.ADMINISTRATOR),
    CHANGE_SETTINGS(Role.ADMINISTRATOR),
    TEST_NOTIFICATION(Role.ADMINISTRATOR),
    SEE_BROKER_GROUPS(Role.VIEWER),
    HAND_OVER(Role.OPERATOR, Role.VIEWER),
    ELECT_UNCLEAN(Role.OPERATOR, Role.VIEWER),
    RELEASE_SPACE(Role.OPERATOR, Role.VIEWER),
    RESUME_RETENTION(Role.OPERATOR, Role.VIEWER),
    SEE_CONFIGURATION(Role.VIEWER),
    ADD_REPLICA(Role.OPERATOR, Role.VIEWER),
    REMOVE_REPLICA(Role.OPERATOR, Role.VIEWER),
    DRAIN_NODE(Role.OPERATOR, Role.VIEWER),
    UNDRAIN_NODE(Role.OPERATOR),
    RESTART_NODE(Role.OPERATOR, Role.VIEWER),
    SET_UP_NODE(Role.ADMINISTRATOR, Role.ADMINISTRATOR),
    INVITE_NODE(Role.ADMINISTRATOR),
    FINALIZE_UPGRADE(Role.OPERATOR, Role.VIEWER),
    ADD_VOTER(Role.OPERATOR, Role.VIEWER),
    REMOVE_VOTER(Role.OPERATOR, Role.VIEWER),
    CHANGE_CONFIGURATION(Role.OPERATOR, Role.VIEWER),
    SEE_NODES(Role.VIEWER),
    SEE_LOG(Role.OPERATOR),
    EXPORT_LOG(Role.OPERATOR),
    SEE_THREADS(Role.OPERATOR),
    SEE_BACKUPS(Role.VIEWER),
    CREATE_BACKUP(Role.OPERATOR),
    CHECK_BACKUP(Role.OPERATOR),
    RESTORE_BACKUP(Role.ADMINISTRATOR, Role.ADMINISTRATOR),
    SEE_QUARANTINE(Role.VIEWER),
    EXPORT_QUARANTINE(Role.OPERATOR),
    REPUBLISH_QUARANTINE(Role.OPERATOR, Role.VIEWER),
    REMOVE_QUARANTINE(Role.OPERATOR),
    SEE_SITES(Role.VIEWER),
    SWITCH_OVER(Role.OPERATOR),
    FAIL_OVER(Role.OPERATOR),
    RESEED_MIRROR(Role.OPERATOR),
    SEE_TOPICS(Role.VIEWER),
    CREATE_TOPIC(Role.OPERATOR),
    CHANGE_TOPIC(Role.OPERATOR),
    CHANGE_LOCAL_FIRST(Role.OPERATOR, Role.VIEWER),
    CHANGE_NETWORKS(Role.OPERATOR, Role.VIEWER),
    DELETE_TOPIC(Role.OPERATOR, Role.VIEWER),
    SEE_GROUPS(Role.VIEWER),
    CREATE_GROUP(Role.OPERATOR),
    DELETE_GROUP(Role.OPERATOR),
    RESET_OFFSETS(Role.OPERATOR, Role.OPERATOR),
    SEE_MESSAGES(Role.VIEWER),
    SEND_MESSAGE(Role.OPERATOR),
    RESEND_MESSAGE(Role.OPERATOR),
    SEE_JMS(Role.VIEWER),
    PUT_JMS_DESTINATION(Role.OPERATOR),
    DELETE_JMS_DESTINATION(Role.OPERATOR),
    PURGE_JMS_MESSAGES(Role.OPERATOR),
    MOVE_JMS_MESSAGES(Role.OPERATOR),
    DELETE_JMS_SUBSCRIPTION(Role.OPERATOR),
    RESOLVE_JMS_TRANSACTION(Role.OPERATOR),
    SEE_PLUGINS(Role.VIEWER),
    INSTALL_PLUGIN(Role.ADMINISTRATOR, Role.ADMINISTRATOR),
    START_PLUGIN(Role.ADMINISTRATOR),
    STOP_PLUGIN(Role.ADMINISTRATOR),
    REMOVE_PLUGIN(Role.ADMINISTRATOR),
    SEE_USERS(Role.ADMINISTRATOR),
    ADD_USER(Role.ADMINISTRATOR),
    CHANGE_ROLE(Role.ADMINISTRATOR),
    REMOVE_USER(Role.ADMINISTRATOR),
    SEE_CLIENT_USERS(Role.ADMINISTRATOR),
    ADD_CLIENT_USER(Role.ADMINISTRATOR),
    CHANGE_CLIENT_USER(Role.ADMINISTRATOR),
    REMOVE_CLIENT_USER(Role.ADMINISTRATOR),
    SWITCH_ACCESS_CONTROL(Role.ADMINISTRATOR, Role.ADMINISTRATOR),
    CHANGE_PASSWORD(Role.VIEWER),
    SEE_SESSIONS(Role.ADMINISTRATOR),
    END_SESSION(Role.ADMINISTRATOR),
    SEE_API_TOKENS(Role.ADMINISTRATOR),
    CREATE_API_TOKEN(Role.ADMINISTRATOR),
    REVOKE_API_TOKEN(Role.ADMINISTRATOR),
    SEE_AUDIT(Role.ADMINISTRATOR),
    EXPORT_AUDIT(Role.ADMINISTRATOR);

    private final Role least;
    private final @Nullable Role leastToPreview;

    Action(Role least) {
        this(least, null);
    }

    Action(Role least, @Nullable Role leastToPreview) {
        this.least = least;
        this.leastToPreview = leastToPreview;
    }

    /** The least role that may do it. */
    public Role least() {
        return least;
    }

    /** The least role that may see beforehand what it would do; empty: nothing works that out. */
    public Optional<Role> leastToPreview() {
        return Optional.ofNullable(leastToPreview);
    }
}
