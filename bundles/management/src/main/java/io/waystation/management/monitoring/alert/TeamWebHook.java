package io.waystation.management.monitoring.alert;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.management.core.auth.LimitedRole;
import io.waystation.management.core.state.JsonMappers;
import io.waystation.management.core.state.Setting;
import io.waystation.management.core.state.StoredDocument;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The webhook that gets the alarms of one limited role's names. Immutable. It is stored as JSON.
 *
 * @param format a {@link WebHookFormat}; empty to choose it by the URL's host
 * @param secret the signing secret; empty for none
 */
public record TeamWebHook(String url, String format, String secret) {
    /** Returns the roles that have a webhook. The documents may be encrypted. */
    static Set<String> rolesIn(KeyValues documents) {
        return documents.values().keySet().stream()
                .filter(key -> key.startsWith(LimitedRole.WEB_HOOK_KEY))
                .map(key -> key.substring(LimitedRole.WEB_HOOK_KEY.length()))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    static Optional<TeamWebHook> of(String role, KeyValues documents) {
        return new StoredDocument<>(DocumentType.CONSOLE_SETTING, TeamWebHook.class)
                .read(documents, LimitedRole.WEB_HOOK_KEY + role);
    }

    /** Returns the type of receiver for a role. */
    static AlarmReceiver.Type type(String role) {
        return new AlarmReceiver.Type(
                "webhook." + role,
                settings ->
                        of(role, settings)
                                .map(hook ->
                                        WebHook.at(hook.url, hook.format, hook.secret, settings)),
                settings -> rolesIn(settings.stored()).contains(role));
    }

    String text() {
        return JsonMappers.LENIENT.valueToTree(this).toString();
    }

    TeamWebHook masked() {
        return new TeamWebHook(
                ServerAddress.masked(url), format, secret.isEmpty() ? "" : Setting.HIDDEN);
    }

    /** Returns only the host, because the rest may be secret. */
    @Override
    public String toString() {
        return ServerAddress.host(url);
    }
}
