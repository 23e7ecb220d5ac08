package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.core.state.Setting;

import java.util.EnumMap;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Collectors;

/**
 * Reads and changes the settings that all consoles of the cluster share, on behalf of one operator.
 * Thread-safe.
 */
public final class ClusterSettings {

    public static final Action SEE_SETTINGS = Action.of("SEE_SETTINGS", Role.ADMINISTRATOR);
    public static final Action CHANGE_SETTINGS = Action.of("CHANGE_SETTINGS", Role.ADMINISTRATOR);

    private final ActionContext context;
    private final KeyValueCache shared;

    public ClusterSettings(ActionContext context, KeyValueCache shared) {
        this.context = context;
        this.shared = shared;
    }

    /**
     * Returns the effective value of every setting, with {@link Setting#HIDDEN} in place of a
     * secret.
     */
    @Endpoint(
            route = "GET /settings",
            action = "SEE_SETTINGS",
            summary = "Returns the console settings, without secrets")
    public Map<Setting, String> read() {
        return context.read(
                SEE_SETTINGS,
                () -> {
                    KeyValues now = shared.current();
                    Map<Setting, String> all = new EnumMap<>(Setting.class);
                    for (Setting setting : Setting.values()) {
                        all.put(setting, SettingValues.displayValue(setting, setting.in(now)));
                    }
                    return all;
                });
    }

    /**
     * Validates a value without storing it.
     *
     * @throws ManagementException INVALID if the value is invalid
     */
    public void validate(Setting setting, String text) {
        String _ =
                context.read(
                        SEE_SETTINGS,
                        () -> {
                            SettingValues.check(
                                    setting,
                                    SettingValues.storedValue(setting, text, shared.current()));
                            return text;
                        });
    }

    /**
     * Changes settings for all nodes.
     *
     * @param expected the values that the operator last saw
     * @param desired the new values; an empty string restores the default
     * @throws ManagementException INVALID if a value is invalid, CONFLICT if another user has
     *     changed one of the settings since
     */
    public void change(Map<Setting, String> expected, Map<Setting, String> desired) {
        Map<Setting, String> changes = new EnumMap<>(Setting.class);
        desired.forEach((setting, text) -> {
            if (!text.equals(expected.get(setting))) {
                changes.put(setting, setting.declaration().normalize(text));
            }
        });
        context.change(
                CHANGE_SETTINGS,
                new Change(
                        changes.keySet().toString(),
                        recorded(changes, (setting, text) -> setting.in(shared.current())),
                        recorded(changes, (setting, text) -> text)),
                () -> {
                    changes.forEach(SettingValues::check);
                    shared.change(now -> put(now, expected, changes));
                });
    }

    private static String recorded(
            Map<Setting, String> changes, BiFunction<Setting, String, String> text) {
        return changes.entrySet().stream()
                .map(change ->
                        SettingValues.auditValue(
                                change.getKey(), text.apply(change.getKey(), change.getValue())))
                .collect(Collectors.joining(" "));
    }

    private static Map<String, String> put(
            KeyValues now, Map<Setting, String> expected, Map<Setting, String> changes) {
        return changes.entrySet().stream()
                .collect(
                        Collectors.toMap(
                                change -> change.getKey().key(),
                                change -> {
                                    Setting setting = change.getKey();
                                    String text =
                                            SettingValues.displayValue(setting, setting.in(now));
                                    if (!text.equals(expected.getOrDefault(setting, text))) {
                                        throw Rejection.MODIFIED.exception(setting + "=" + text);
                                    }
                                    return SettingValues.storedValue(
                                            setting, change.getValue(), now);
                                }));
    }
}
