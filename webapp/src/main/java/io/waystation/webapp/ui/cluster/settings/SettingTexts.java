package io.waystation.webapp.ui.cluster.settings;

import com.vaadin.flow.component.UI;

import io.waystation.management.cluster.settings.Declaration;
import io.waystation.management.cluster.settings.SettingState;
import io.waystation.management.cluster.settings.SettingState.State;
import io.waystation.management.cluster.settings.SettingState.Value;
import io.waystation.webapp.ui.ErrorMessages;
import io.waystation.webapp.ui.Formats;
import io.waystation.webapp.ui.Texts;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The texts of a setting in the user's language. A setting without texts of its own is shown with
 * its key and its declared description. Callers must hold the session lock.
 */
final class SettingTexts {
    /** The group options for which the nodes have no setting. */
    private static final Set<String> ADDRESS_OPTIONS =
            Set.of("floatingAddress", "publishedAddress", "publishedExternalAddress");

    private SettingTexts() {}

    static String label(Declaration setting) {
        return orElse("option." + setting.key(), setting.key());
    }

    static String section(Declaration setting) {
        return orElse("section." + setting.section().replace(' ', '-'), setting.section());
    }

    static String description(Declaration setting) {
        return Texts.description(setting.key(), UI.getCurrent().getLocale())
                .orElse(setting.description());
    }

    /** Describes the valid values, with the unit of a plain number. */
    static String validValues(Declaration setting) {
        String range = ErrorMessages.translate(setting.validValues());
        return setting.unit().isEmpty()
                ? text("option.valid", range)
                : text("option.validIn", range, orElse("unit." + setting.unit(), setting.unit()));
    }

    /** Returns the default. A group option without one takes each node's setting. */
    static String fallback(Declaration setting, boolean isOfGroups) {
        return isOfGroups
                        && setting.defaultValue().isEmpty()
                        && !ADDRESS_OPTIONS.contains(setting.key())
                ? text("configuration.unset")
                : shown(setting, setting.defaultValue());
    }

    /** Returns the values in effect, as far as they are known. */
    static String effective(SettingState setting) {
        List<Value> known =
                setting.values().stream()
                        .filter(value -> value.state() != State.NOT_REPORTED)
                        .filter(value ->
                                value.state() != State.UNKNOWN || !value.effective().isEmpty())
                        .toList();
        return summary(setting.declaration(), known, Value::effective);
    }

    /** Returns one value if all agree, and otherwise each value with those that have it. */
    static String summary(Declaration setting, List<Value> values, Function<Value, String> part) {
        Map<String, List<Value>> byText =
                values.stream()
                        .collect(
                                Collectors.groupingBy(
                                        value -> shown(setting, part.apply(value)),
                                        LinkedHashMap::new,
                                        Collectors.toList()));
        if (byText.size() < 2) {
            return byText.keySet().stream().findAny().orElse(Formats.NONE);
        }
        return byText.entrySet().stream()
                .map(each -> names(each.getValue(), values) + ": " + each.getKey())
                .collect(Collectors.joining("\n"));
    }

    /** Formats a value. The spaces let a list wrap between its entries. */
    private static String shown(Declaration setting, String value) {
        return Formats.orNone(setting.readable(value).replaceAll(",(?! )", ", "));
    }

    /** Names some of the values: by node, by group, or by replica if only a part of it is meant. */
    static String names(List<Value> some, List<Value> all) {
        return some.stream()
                .map(value -> name(value, some, all))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    private static String name(Value value, List<Value> some, List<Value> all) {
        if (value.group().isEmpty()) {
            return value.node();
        }
        boolean isWholeGroup =
                all.stream()
                        .filter(each -> each.group().equals(value.group()))
                        .allMatch(some::contains);
        return isWholeGroup ? value.group() : value.group() + "/" + value.node();
    }

    static String text(String key, Object... arguments) {
        return UI.getCurrent().getTranslation(key, arguments);
    }

    private static String orElse(String key, String fallback) {
        String text = text(key);
        return text.equals("!" + key) ? fallback : text;
    }
}
