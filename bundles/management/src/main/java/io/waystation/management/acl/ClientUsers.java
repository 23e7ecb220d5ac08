package io.waystation.management.acl;

import io.waystation.client.Admin;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.connect.GroupReader;
import io.waystation.management.state.KeyValueCache;
import io.waystation.management.state.SecretFile;

import java.util.List;
import java.util.Map;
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
    public static final Action SWITCH_ACCESS_CONTROL =
            Action.of("SWITCH_ACCESS_CONTROL", Role.ADMINISTRATOR).previewedBy(Role.ADMINISTRATOR);

    private final ActionContext context;
    private final KeyValueCache shared;
    private final NodeAccess access;
    private final GroupReader reader;

    public ClientUsers(
            ActionContext context, KeyValueCache shared, NodeAccess access, GroupReader reader) {
        this.context = context;
        this.shared = shared;
        this.access = access;
        this.reader = reader;
    }

    /** Returns all client users, sorted by access key. */
    public List<ClientUser> list() {
        return context.read(
                SEE_CLIENT_USERS, () -> StoredClientUsers.visibleUsers(shared.current().values()));
    }

    /** Returns whether access control is on, and which clients it rejects or would reject. */
    public AccessControl accessControl() {
        return context.preview(
                SWITCH_ACCESS_CONTROL,
                () ->
                        new AccessControl(
                                StoredClientUsers.isOn(shared.current().values()),
                                SeenClient.of(
                                        reader.queryReplicas(Admin::clients).values().stream()
                                                .flatMap(List::stream)
                                                .toList())));
    }

    /**
     * Creates a client user.
     *
     * @param secretKey an existing secret key, or empty to generate one
     * @return the secret key, which cannot be retrieved later
     * @throws ManagementException CONFLICT if the access key is in use
     */
    public String add(ClientUser desired, String secretKey) {
        String secret = secretKey.isEmpty() ? SecretFile.random() : secretKey;
        context.change(
                ADD_CLIENT_USER,
                new Change(desired.accessKey(), "", desired.describe()),
                () -> change(seen -> ClientUserChanges.add(seen, desired, secret)));
        return secret;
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
                () -> change(values -> ClientUserChanges.change(values, seen, desired)));
    }

    /**
     * Removes a client user. If access control is on, clients that use its keys are rejected
     * afterwards.
     *
     * @throws ManagementException INVALID if it is the last user and access control is on
     */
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
        access.refresh();
    }
}
