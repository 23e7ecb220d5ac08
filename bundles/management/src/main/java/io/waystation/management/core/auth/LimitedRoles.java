package io.waystation.management.core.auth;

import io.waystation.controller.KeyValues;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Manages the limited roles on behalf of one administrator. Thread-safe. */
public final class LimitedRoles {

    public static final Action SEE_ROLES = Action.of("SEE_ROLES", Role.ADMINISTRATOR);
    public static final Action PUT_ROLE = Action.of("PUT_ROLE", Role.ADMINISTRATOR);
    public static final Action DELETE_ROLE = Action.of("DELETE_ROLE", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final KeyValueCache store;
    private final ExternalUsers external;

    public LimitedRoles(ActionContext context, KeyValueCache store, ExternalUsers external) {
        this.context = context;
        this.store = store;
        this.external = external;
    }

    /** Returns the roles, sorted by name. */
    @Endpoint(route = "GET /roles", action = "SEE_ROLES", summary = "Lists the limited roles")
    public List<LimitedRole> list() {
        return context.read(
                SEE_ROLES,
                () ->
                        store.current().withPrefix(LimitedRole.KEY).values().stream()
                                .map(LimitedRole::parse)
                                .toList());
    }

    @Endpoint(
            route = "PUT /roles/{name}",
            action = "PUT_ROLE",
            summary = "Creates or replaces a limited role; a pattern is a name, prefix* or *")
    LimitedRole put(
            String name,
            @Default("viewer") Role level,
            @Default("false") boolean wholeCluster,
            @Default("") List<String> topics,
            @Default("") List<String> groups,
            @Default("false") boolean readsBodies) {
        LimitedRole role = new LimitedRole(name, level, wholeCluster, topics, groups, readsBodies);
        save(LimitedRole.find(store.current(), name).orElse(null), role);
        return role;
    }

    /**
     * Creates or replaces a role. Open sessions follow it at once.
     *
     * @param seen the role as the administrator last saw it; null for a new one
     * @throws ManagementException INVALID for a bad value; CONFLICT if the role has changed since
     */
    public void save(@Nullable LimitedRole seen, LimitedRole desired) {
        context.change(
                PUT_ROLE,
                new Change(desired.name(), seen == null ? "" : seen.text(), desired.text()),
                () -> {
                    desired.validate();
                    store.change(stored -> replacement(stored, seen, desired));
                });
    }

    private static Map<String, String> replacement(
            KeyValues stored, @Nullable LimitedRole seen, LimitedRole desired) {
        Optional<LimitedRole> now = LimitedRole.find(stored, desired.name());
        if (!now.equals(Optional.ofNullable(seen))) {
            throw seen == null
                    ? Rejection.ALREADY_EXISTS.exception(desired.name())
                    : Rejection.MODIFIED.exception(now.map(LimitedRole::text).orElse("-"));
        }
        return Map.of(LimitedRole.KEY + desired.name(), desired.text());
    }

    /**
     * Deletes a role.
     *
     * @throws ManagementException CONFLICT while it is in use, because its holders would get a
     *     later role of that name
     */
    @Endpoint(
            route = "DELETE /roles/{name}",
            action = "DELETE_ROLE",
            summary = "Deletes a limited role that no account, token or group has")
    public void delete(String name) {
        context.change(
                DELETE_ROLE,
                new Change(name, "", ""),
                () -> store.change(stored -> removal(stored, name)));
    }

    private Map<String, String> removal(KeyValues stored, String name) {
        if (LimitedRole.find(stored, name).isEmpty()) {
            throw ManagementException.notFound("role", name);
        }
        List<String> holders = holders(stored, name);
        if (!holders.isEmpty()) {
            throw Reason.CONFLICT.because(
                    "ROLE_IN_USE",
                    "The role is in use; first remove it from {0}",
                    String.join("; ", holders));
        }
        String webHook = LimitedRole.WEB_HOOK_KEY + name;
        return stored.values().containsKey(webHook)
                ? Map.of(LimitedRole.KEY + name, "", webHook, "")
                : Map.of(LimitedRole.KEY + name, "");
    }

    private List<String> holders(KeyValues stored, String role) {
        List<String> holders = new ArrayList<>();
        Account.all(stored.values())
                .filter(account -> account.grant().limitedRoles().contains(role))
                .forEach(account -> holders.add(account.name()));
        ApiTokenStore.tokens(stored.values()).values().stream()
                .filter(token -> token.limitedRoles().contains(role))
                .forEach(token -> holders.add("token:" + token.name()));
        for (IdentityProvider provider : external.providers()) {
            provider.roles()
                    .orElse(RoleMapping.NONE)
                    .limited()
                    .getOrDefault(role, List.of())
                    .forEach(group -> holders.add(provider.id() + ":" + group));
        }
        return holders;
    }
}
