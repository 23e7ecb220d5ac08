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
 * Who sends and receives, with which keys, and what they may do, for one operator. What is changed
 * holds on every node within three seconds. Any thread.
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

    /** By access key. */
    public List<ClientUser> list() {
        return context.read(SEE_CLIENT_USERS, () -> StoredClientUsers.shown(shared.now().values()));
    }

    /** Whether it is on, and whom it keeps out, or would. */
    public AccessControl accessControl() {
        return context.preview(
                SWITCH_ACCESS_CONTROL,
                () ->
                        new AccessControl(
                                StoredClientUsers.isOn(shared.now().values()),
                                SeenClient.of(
                                        reader.ask(Admin::clients).values().stream()
                                                .flatMap(List::stream)
                                                .toList())));
    }

    /**
     * Makes a user.
     *
     * @param secretKey of somebody who has one already; empty: one is made
     * @return the secret key; nobody is told it again
     * @throws ManagementException CONFLICT when there is one with that access key
     */
    public String add(ClientUser wanted, String secretKey) {
        String secret = secretKey.isEmpty() ? SecretFile.random() : secretKey;
        context.change(
                ADD_CLIENT_USER,
                new Change(wanted.accessKey(), "", wanted.describe()),
                () -> change(seen -> ClientUserChanges.add(seen, wanted, secret)));
        return secret;
    }

    /**
     * Changes what a user may do; the secret key stays.
     *
     * @param seen what the operator saw
     * @throws ManagementException CONFLICT when it is no longer that
     */
    public void change(ClientUser seen, ClientUser wanted) {
        context.change(
                CHANGE_CLIENT_USER,
                new Change(wanted.accessKey(), seen.describe(), wanted.describe()),
                () -> change(values -> ClientUserChanges.change(values, seen, wanted)));
    }

    /**
     * Clients that use the keys are refused from then on, if access control is on.
     *
     * @throws ManagementException INVALID when nobody could do anything any more
     */
    public void remove(String accessKey) {
        context.change(
                REMOVE_CLIENT_USER,
                new Change(accessKey, "", ""),
                () -> change(seen -> ClientUserChanges.remove(seen, accessKey)));
    }

    /**
     * Has clients refused what they may not do, or no longer.
     *
     * @throws ManagementException INVALID when nobody could do anything any more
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
