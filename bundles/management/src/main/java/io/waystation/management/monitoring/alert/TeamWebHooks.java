package io.waystation.management.monitoring.alert;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.core.auth.LimitedRole;
import io.waystation.management.core.auth.LimitedRoles;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;

import java.util.List;
import java.util.Map;

/**
 * Manages the webhooks of limited roles on behalf of one administrator. A team cannot set its own,
 * because the nodes send requests to the URL. Thread-safe.
 */
public final class TeamWebHooks {
    /** The webhooks share the space of the console's settings. */
    private static final int COUNT_MAX = 50;

    private static final TeamWebHook NONE = new TeamWebHook("", "", "");

    private final ActionContext context;
    private final KeyValueCache store;

    public TeamWebHooks(ActionContext context, KeyValueCache store) {
        this.context = context;
        this.store = store;
    }

    @Endpoint(
            route = "GET /roles/{name}/webhook",
            action = "SEE_ROLES",
            summary =
                    "Returns a limited role's webhook without its secrets; the url is empty if it"
                            + " has none")
    public TeamWebHook get(String role) {
        return context.read(LimitedRoles.SEE_ROLES, () -> current(role, store.current()).masked());
    }

    @Endpoint(
            route = "PUT /roles/{name}/webhook",
            action = "PUT_ROLE",
            summary = "Posts the alarms of a limited role's names to a URL; an empty url ends that")
    public void put(
            String role, String url, @Default("") String format, @Default("") String secret) {
        context.change(
                LimitedRoles.PUT_ROLE,
                new Change(role, "", "webhook=" + (url.isEmpty() ? "" : ServerAddress.host(url))),
                () -> {
                    store.change(now ->
                            Map.of(
                                    LimitedRole.WEB_HOOK_KEY + role,
                                    checked(role, new TeamWebHook(url, format, secret), now)));
                });
    }

    /** Returns the text to store, with the secrets that the input only masks. */
    private static String checked(String role, TeamWebHook entered, KeyValues now) {
        TeamWebHook before = current(role, now);
        if (entered.url().isEmpty()) {
            return "";
        }
        String url = ServerAddress.unmasked(entered.url(), before.url());
        SettingValues.check(Setting.WEB_HOOK, url);
        SettingValues.check(Setting.WEB_HOOK_FORMAT, entered.format());
        String text =
                new TeamWebHook(
                                url,
                                entered.format(),
                                entered.secret().equals(Setting.HIDDEN)
                                        ? before.secret()
                                        : entered.secret())
                        .text();
        int charsMax = DocumentType.CONSOLE_SETTING.charsMax();
        if (text.length() > charsMax
                || (before.equals(NONE) && TeamWebHook.rolesIn(now).size() >= COUNT_MAX)) {
            throw Reason.INVALID.because(
                    "ROLE_WEBHOOK_LIMIT",
                    "At most {0} roles can have a webhook, each of at most {1} characters",
                    COUNT_MAX,
                    charsMax);
        }
        return text;
    }

    @Endpoint(
            route = "POST /roles/{name}/webhook/test",
            action = "TEST_NOTIFICATION",
            summary = "Sends a test notification to a limited role's webhook")
    public void test(String role) {
        context.change(
                Alarms.TEST_NOTIFICATION,
                new Change(role, "", ""),
                () -> {
                    List<String> unusedForWebHooks =
                            TeamWebHook.type(role)
                                    .in(store.view())
                                    .orElseThrow(Rejection.NO_RECEIVERS::exception)
                                    .send(Alarms.TEST);
                });
    }

    private static TeamWebHook current(String role, KeyValues now) {
        if (LimitedRole.find(now, role).isEmpty()) {
            throw ManagementException.notFound("role", role);
        }
        return TeamWebHook.of(role, now).orElse(NONE);
    }
}
