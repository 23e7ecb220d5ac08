package io.waystation.management.auth;

import io.waystation.management.Action;
import io.waystation.management.Role;
import io.waystation.management.auth.ActionGuard.Change;
import io.waystation.management.service.Operator;

import java.util.List;

/** Who can sign in, for one operator. Any thread. */
public final class Users {

    private final Operator operator;
    private final Accounts accounts;

    public Users(Operator operator, Accounts accounts) {
        this.operator = operator;
        this.accounts = accounts;
    }

    /** By name. */
    public List<User> list() {
        return operator.read(Action.SEE_USERS, accounts::list);
    }

    public void add(String name, Role role, String password) {
        operator.change(
                Action.ADD_USER,
                new Change(name, "", role.name()),
                () -> accounts.add(name, role, password));
    }

    /** Ends the user's sessions, too. The last administrator stays one. */
    public void changeRole(User seen, Role role) {
        operator.change(
                Action.CHANGE_ROLE,
                new Change(seen.name(), seen.role().name(), role.name()),
                () -> accounts.changeRole(seen, role));
    }

    /** The last administrator stays. */
    public void remove(String name) {
        operator.change(Action.REMOVE_USER, new Change(name, "", ""), () -> accounts.remove(name));
    }
}
