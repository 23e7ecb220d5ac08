package io.waystation.management.auth;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;

import java.util.List;

/** Manages console accounts on behalf of one operator. Thread-safe. */
public final class Users {

    public static final Action CHANGE_PASSWORD = Action.of("CHANGE_PASSWORD", Role.VIEWER);

    public static final Action SEE_USERS = Action.of("SEE_USERS", Role.ADMINISTRATOR);
    public static final Action ADD_USER = Action.of("ADD_USER", Role.ADMINISTRATOR);
    public static final Action CHANGE_ROLE = Action.of("CHANGE_ROLE", Role.ADMINISTRATOR);
    public static final Action REMOVE_USER = Action.of("REMOVE_USER", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final Accounts accounts;

    public Users(ActionContext context, Accounts accounts) {
        this.context = context;
        this.accounts = accounts;
    }

    /** Returns all users, sorted by name. */
    @Endpoint(route = "GET /users", action = "SEE_USERS", summary = "Lists the console users")
    public List<User> list() {
        return context.read(SEE_USERS, accounts::list);
    }

    @Endpoint(route = "POST /users", action = "ADD_USER", summary = "Creates a console user")
    public void add(String name, Role role, String password) {
        context.change(
                ADD_USER,
                new Change(name, "", role.name()),
                () -> accounts.add(name, role, password));
    }

    /** Changes a user's role and ends their sessions. The last administrator cannot be demoted. */
    public void changeRole(User seen, Role role) {
        context.change(
                CHANGE_ROLE,
                new Change(seen.name(), seen.role().name(), role.name()),
                () -> accounts.changeRole(seen, role));
    }

    /** Deletes a user. The last administrator cannot be deleted. */
    @Endpoint(
            route = "DELETE /users/{name}",
            action = "REMOVE_USER",
            summary = "Deletes a console user")
    public void remove(String name) {
        context.change(REMOVE_USER, new Change(name, "", ""), () -> accounts.remove(name));
    }

    @Endpoint(
            route = "POST /users/{name}",
            action = "CHANGE_ROLE",
            summary = "Changes a user's role and ends their sessions")
    void changeRoleByName(String name, Role role) {
        changeRole(
                list().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> ManagementException.notFound("user", name)),
                role);
    }
}
