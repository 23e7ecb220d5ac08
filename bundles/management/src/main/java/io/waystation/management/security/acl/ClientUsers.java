package io.waystation.management.security.acl;

import io.waystation.controller.KeyValues;
import io.waystation.internal.access.ClientKeys;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.connect.GroupReader;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.SecretFile;
import io.waystation.management.security.acl.ClientUserChanges.Rotation;
import io.waystation.management.security.acl.StoredClientUsers.PreviousKey;
import io.waystation.management.security.acl.StoredClientUsers.UserWithSecret;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.text.Text;
import io.waystation.wire.Credentials;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Manages client users, their keys and their permissions on behalf of one operator. A change takes
 * effect on every connected node before the method that makes it returns. Thread-safe.
 */
public final class ClientUsers {

    public static final Action SEE_CLIENT_USERS = Action.of("SEE_CLIENT_USERS", Role.ADMINISTRATOR);
    public static final Action ADD_CLIENT_USER = Action.of("ADD_CLIENT_USER", Role.ADMINISTRATOR);
    public static final Action CHANGE_CLIENT_USER =
            Action.of("CHANGE_CLIENT_USER", Role.ADMINISTRATOR);
    public static final Action REMOVE_CLIENT_USER =
            Action.of("REMOVE_CLIENT_USER", Role.ADMINISTRATOR);
    public static final Action ADD_CLIENT_USERS = Action.of("ADD_CLIENT_USERS", Role.ADMINISTRATOR);
    public static final Action ROTATE_CLIENT_KEY =
            Action.of("ROTATE_CLIENT_KEY", Role.ADMINISTRATOR);
    public static final Action RETIRE_CLIENT_KEY =
            Action.of("RETIRE_CLIENT_KEY", Role.ADMINISTRATOR);
    public static final Action SWITCH_ACCESS_CONTROL =
            Action.of("SWITCH_ACCESS_CONTROL", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    /** The access key with which nodes and local commands sign. Its secret key can be rotated. */
    public static final String NODE_ACCESS_KEY = StoredClientUsers.NODE;

    /** The maximum number of client users. */
    public static final int USERS_MAX = 10_000;

    /** The maximum number of users that {@link #addAll} creates at a time. */
    public static final int BATCH_MAX = 1_000;

    /** The longest time limit for a previous secret key. */
    public static final Duration VALIDITY_MAX = Duration.ofDays(3_650);

    /** The length of an audit record's text, above which it would be abbreviated. */
    private static final int AUDIT_CHARS_MAX = 4_000;

    private final ActionContext context;
    private final KeyValueCache shared;
    private final GroupReader reader;
    private final KeyUseSurvey survey;
    private final ClusterFeatures features;
    private final AccessChoice choice;

    public ClientUsers(
            ActionContext context,
            KeyValueCache shared,
            GroupReader reader,
            KeyUseSurvey survey,
            ClusterFeatures features,
            AccessChoice choice) {
        this.choice = choice;
        this.context = context;
        this.shared = shared;
        this.reader = reader;
        this.survey = survey;
        this.features = features;
    }

    /** Returns the text of the keys file that clients and {@code mqadmin} read. */
    public static String keysFile(String accessKey, String secretKey) {
        return new Credentials(accessKey, secretKey).text();
    }

    /**
     * Reads a list with one access key per line.
     *
     * @throws ManagementException INVALID if it is empty, or a key is invalid or repeated
     */
    public static List<String> accessKeys(String lines) {
        try {
            return ClientKeys.parseAccessKeys(lines);
        } catch (IllegalArgumentException e) {
            throw new ManagementException(ManagementException.Reason.INVALID, Text.of(e), e);
        }
    }

    /**
     * Returns one client user.
     *
     * @throws ManagementException NOT_FOUND if it does not exist
     */
    public ClientUser get(String accessKey) {
        return context.read(
                SEE_CLIENT_USERS,
                () -> ClientUserChanges.existing(shared.current().values(), accessKey).user());
    }

    /** Returns all client users, sorted by access key. */
    @Endpoint(
            route = "GET /client-users",
            action = "SEE_CLIENT_USERS",
            summary = "Lists the client users and their permissions")
    public List<ClientUser> list() {
        return context.read(
                SEE_CLIENT_USERS, () -> StoredClientUsers.visibleUsers(shared.current().values()));
    }

    /** Returns whether access control is on, and which clients it rejects or would reject. */
    @Endpoint(
            route = "GET /access-control",
            action = "SWITCH_ACCESS_CONTROL",
            summary = "Returns whether access control is on, and which clients it would reject")
    public AccessControl accessControl() {
        return context.preview(
                SWITCH_ACCESS_CONTROL,
                () ->
                        new AccessControl(
                                StoredClientUsers.isOn(shared.current().values()),
                                choice.isMade(),
                                choice.guard().isClosed(),
                                SeenClient.of(reader.queryReplicas(ReplicaCalls.CLIENTS))));
    }

    /**
     * Creates a client user.
     *
     * @param secretKey an existing secret key, or empty to generate one
     * @return the secret key, which cannot be retrieved later
     * @throws ManagementException CONFLICT if the access key is in use
     */
    public String add(ClientUser desired, String secretKey) {
        NewClientUser user = new NewClientUser(desired, secretKey).withSecretKey();
        context.change(
                ADD_CLIENT_USER,
                new Change(desired.accessKey(), "", desired.describe()),
                () -> change(seen -> ClientUserChanges.add(seen, List.of(user), features)));
        return user.secretKey();
    }

    /**
     * Creates up to {@link #BATCH_MAX} client users in one change: all of them, or none.
     *
     * @return the users with their secret keys, which cannot be retrieved later
     * @throws ManagementException INVALID, or CONFLICT if an access key is in use
     */
    public List<NewClientUser> addAll(List<NewClientUser> desired) {
        String target = desired.size() + " client users";
        List<String> texts = auditTexts(desired);
        List<NewClientUser> added =
                context.apply(
                        ADD_CLIENT_USERS,
                        new Change(target, "", texts.getFirst()),
                        () -> addBatch(desired));
        // The remaining records only complete the audit log, so that it names every user.
        texts.stream()
                .skip(1)
                .forEach(text ->
                        context.change(
                                ADD_CLIENT_USERS,
                                new Change(target + ", continued", "", text),
                                () -> {}));
        return added;
    }

    private List<NewClientUser> addBatch(List<NewClientUser> desired) {
        if (desired.isEmpty() || desired.size() > BATCH_MAX) {
            throw Rejection.CLIENT_USER_BATCH.exception(BATCH_MAX);
        }
        List<NewClientUser> users = desired.stream().map(NewClientUser::withSecretKey).toList();
        change(seen -> ClientUserChanges.add(seen, users, features));
        return users;
    }

    /** Describes users in one or more texts, each of which fits an audit record. */
    private static List<String> auditTexts(List<NewClientUser> users) {
        List<String> texts = new ArrayList<>();
        StringJoiner text = new StringJoiner(", ");
        for (NewClientUser each : users) {
            String next = each.user().accessKey() + " (" + each.user().describe() + ")";
            if (text.length() > 0 && text.length() + next.length() + 2 > AUDIT_CHARS_MAX) {
                texts.add(text.toString());
                text = new StringJoiner(", ");
            }
            text.add(next);
        }
        texts.add(text.toString());
        return texts;
    }

    /**
     * Gives a user a new secret key. The previous one stays valid until it is retired or expires.
     *
     * @param secretKey the new key, or empty to generate one
     * @param validFor how long the previous key stays valid; zero invalidates all earlier keys at
     *     once, and null sets no limit
     * @param replace whether a rotation in progress is redone: its new key becomes invalid, and its
     *     previous key is kept
     * @return the new key, which cannot be retrieved later
     * @throws ManagementException INVALID, NOT_FOUND, or CONFLICT if a previous key is still valid
     */
    public String rotate(
            String accessKey, String secretKey, @Nullable Duration validFor, boolean replace) {
        String secret = secretKey.isEmpty() ? SecretFile.random() : secretKey;
        String validity = validFor == null ? "until retired" : "for " + validFor.toSeconds() + " s";
        context.change(
                ROTATE_CLIENT_KEY,
                new Change(accessKey, "", "previous key valid " + validity),
                () -> {
                    if (validFor != null
                            && (validFor.isNegative() || validFor.compareTo(VALIDITY_MAX) > 0)) {
                        throw Rejection.KEY_VALIDITY.exception(VALIDITY_MAX.toDays());
                    }
                    long nowMs = System.currentTimeMillis();
                    Rotation rotation =
                            new Rotation(
                                    accessKey,
                                    secret,
                                    validFor == null ? 0 : nowMs + validFor.toMillis(),
                                    replace);
                    change(seen -> ClientUserChanges.rotate(seen, rotation, nowMs));
                });
        return secret;
    }

    /**
     * Invalidates a user's previous secret key.
     *
     * @throws ManagementException NOT_FOUND if the user has none
     */
    @Endpoint(
            route = "DELETE /client-users/{name}/previous-key",
            action = "RETIRE_CLIENT_KEY",
            summary = "Invalidates the previous secret key")
    public void retire(String accessKey) {
        context.change(
                RETIRE_CLIENT_KEY,
                new Change(accessKey, "", ""),
                () -> change(seen -> ClientUserChanges.retire(seen, accessKey)));
    }

    /**
     * Returns the users whose previous secret key is valid, sorted by access key. Each lists only
     * the latest client of each node.
     */
    @Endpoint(
            route = "GET /key-rotations",
            action = "SEE_CLIENT_USERS",
            summary = "Lists the client users whose previous secret key is valid, and its last use")
    public List<KeyRotation> rotations() {
        return context.read(
                SEE_CLIENT_USERS,
                () ->
                        survey.collect(
                                expiries(StoredClientUsers.all(shared.current().values())), ""));
    }

    /**
     * Returns a user's rotation with the recent clients of its previous key.
     *
     * @throws ManagementException NOT_FOUND if the user has no valid previous key
     */
    @Endpoint(
            route = "GET /client-users/{name}/previous-key",
            action = "SEE_CLIENT_USERS",
            summary = "Returns the expiry of the previous secret key, and the clients that use it")
    public KeyRotation rotation(String accessKey) {
        return context.read(
                SEE_CLIENT_USERS,
                () -> {
                    UserWithSecret user =
                            ClientUserChanges.keyHolder(shared.current().values(), accessKey);
                    return survey.collect(expiries(List.of(user)), accessKey).stream()
                            .findFirst()
                            .orElseThrow(() -> Rejection.NO_PREVIOUS_KEY.exception(accessKey));
                });
    }

    private static Map<String, Long> expiries(Collection<UserWithSecret> users) {
        Map<String, Long> expiries = new TreeMap<>();
        long nowMs = System.currentTimeMillis();
        for (UserWithSecret each : users) {
            PreviousKey previous = each.previousAt(nowMs);
            if (previous != null) {
                expiries.put(each.user().accessKey(), previous.expiresAtMs());
            }
        }
        return expiries;
    }

    /**
     * Changes a user's permissions and keeps its secret key.
     *
     * @param seen the user as the operator last saw it
     * @throws ManagementException CONFLICT if the user has changed since
     */
    public void change(ClientUser seen, ClientUser desired) {
        context.change(
                CHANGE_CLIENT_USER,
                new Change(desired.accessKey(), seen.describe(), desired.describe()),
                () -> change(values -> ClientUserChanges.change(values, seen, desired, features)));
    }

    /**
     * Removes a client user. If access control is on, clients that use its keys are rejected
     * afterwards.
     *
     * @throws ManagementException INVALID if it is the last user and access control is on
     */
    @Endpoint(
            route = "DELETE /client-users/{name}",
            action = "REMOVE_CLIENT_USER",
            summary = "Deletes a client user")
    public void remove(String accessKey) {
        context.change(
                REMOVE_CLIENT_USER,
                new Change(accessKey, "", ""),
                () -> change(seen -> ClientUserChanges.remove(seen, accessKey)));
    }

    /**
     * Enables or disables the enforcement of client permissions.
     *
     * @throws ManagementException INVALID if access control would be enabled without any user
     */
    public void switchAccessControl(boolean on) {
        context.change(
                SWITCH_ACCESS_CONTROL,
                new Change("", "", on ? "on" : "off"),
                () -> change(seen -> ClientUserChanges.control(seen, on)));
    }

    private void change(UnaryOperator<Map<String, String>> work) {
        shared.change(now -> work.apply(now.values()));
    }

    /** Returns the number of stored users, which {@link #USERS_MAX} limits. */
    public static long count(KeyValues stored) {
        return StoredClientUsers.count(stored.values());
    }
}
