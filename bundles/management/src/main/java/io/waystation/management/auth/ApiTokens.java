package io.waystation.management.auth;

import io.waystation.management.Action;
import io.waystation.management.ManagementException;
import io.waystation.management.Role;
import io.waystation.management.auth.ActionGuard.Change;
import io.waystation.management.service.Operator;

import java.util.List;

/** Manages API tokens on behalf of one operator. Thread-safe. */
public final class ApiTokens {
    private final Operator operator;
    private final ApiTokenStore store;

    public ApiTokens(Operator operator, ApiTokenStore store) {
        this.operator = operator;
        this.store = store;
    }

    /** Returns all tokens, by name. */
    public List<ApiToken> list() {
        return operator.read(Action.SEE_API_TOKENS, store::list);
    }

    /**
     * Creates a token and returns its secret, which cannot be read again.
     *
     * @throws ManagementException INVALID for a bad name or too many tokens, CONFLICT if the name
     *     is taken
     */
    public String create(String name, Role role) {
        return operator.answer(
                Action.CREATE_API_TOKEN,
                new Change(name, "", role.name()),
                () ->
                        store.create(
                                new ApiToken(
                                        name, role, operator.name(), System.currentTimeMillis())));
    }

    /**
     * Revokes a token: on this node at once, on connected nodes within seconds.
     *
     * @throws ManagementException NOT_FOUND if there is none of that name
     */
    public void revoke(String name) {
        operator.change(
                Action.REVOKE_API_TOKEN, new Change(name, "", ""), () -> store.revoke(name));
    }
}
