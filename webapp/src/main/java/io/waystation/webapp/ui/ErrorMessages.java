package io.waystation.webapp.ui;

import static java.util.Map.entry;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.HasValidation;
import com.vaadin.flow.component.UI;

import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.lifecycle.resilience.Finding;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Translates server errors into the user's language, and shows them next to the input field that
 * caused them. Callers must hold the session lock.
 */
public final class ErrorMessages {

    private static final Properties CHINESE = Texts.load("errors_zh_CN");
    private static final Map<String, String> CHINESE_PUNCTUATION =
            Map.of(": ", "：", "; ", "；", ", ", "，", ". ", "。", ".", "。");

    /** The inputs of those fields and settings whose name does not identify them, best first. */
    private static final Map<String, List<String>> INPUTS =
            Map.ofEntries(
                    entry("advertised.address", List.of("node-address")),
                    entry("caCertificate", List.of("caCertificate", "ldap-ca")),
                    entry("caCertificates", List.of("oidc-ca")),
                    entry("clientCertificate", List.of("syslog-certificate")),
                    entry("clientSecret", List.of("oidc-secret")),
                    entry("current", List.of("old-password")),
                    entry("dr.nodes", List.of("pair-nodes")),
                    entry("dr.site", List.of("pair-site")),
                    entry("dr.witness", List.of("pair-witness")),
                    entry("intervalMinutes", List.of("schedule-interval")),
                    entry("invitation", List.of("join-token")),
                    entry("messagesPerSecond", List.of("quota-rate")),
                    entry("mirrorNodes", List.of("pair-nodes")),
                    entry("name", List.of("name", "access-key", "target")),
                    entry("networks", List.of("networks-of-zone")),
                    entry("node.id", List.of("node-name")),
                    entry("node.zone", List.of("zone")),
                    entry("password", List.of("new-password", "password")),
                    entry("serverName", List.of("syslog-name")),
                    entry("timeoutMs", List.of("ldap-timeout")),
                    entry("topic", List.of("topic", "topic-name")),
                    entry("userProperties", List.of("send-properties")),
                    entry("users", List.of("access-keys")),
                    entry("zone", List.of("zone", "replacement")));

    private ErrorMessages() {}

    /** Returns a server message in the user's language. */
    public static String translate(Text text) {
        return Texts.isChinese(UI.getCurrent().getLocale()) ? chinese(text) : text.toString();
    }

    /** Returns an English detail to follow a translated cause. Other languages omit it. */
    public static String aside(String english) {
        return english.isEmpty() || Texts.isChinese(UI.getCurrent().getLocale())
                ? ""
                : " (" + english + ")";
    }

    /** Translates a text by its code. One without a known code stays in English. */
    static String chinese(Text text) {
        List<String> arguments = text.arguments().stream().map(ErrorMessages::chinese).toList();
        if (text.code().isEmpty() && !arguments.isEmpty()) {
            return arguments.stream()
                    .map(part -> CHINESE_PUNCTUATION.getOrDefault(part, part))
                    .collect(Collectors.joining());
        }
        if (text.code().startsWith(Finding.CODE_PREFIX)) {
            String key = text.code().replace(Finding.CODE_PREFIX, "resilience.finding.");
            return new Texts().getTranslation(key, Locale.SIMPLIFIED_CHINESE, arguments.toArray());
        }
        String template = CHINESE.getProperty(text.code());
        return template == null ? text.toString() : Text.fill(template, arguments);
    }

    /**
     * Returns an error's message in the user's language. If the message has no translation, returns
     * the translated error category followed by the English message.
     */
    public static String text(Component view, ManagementException problem) {
        String text = translate(problem.text());
        if (!problem.text().isPlain()) {
            return text;
        }
        return ClientErrors.isUnavailable(problem)
                ? view.getTranslation("problem.unavailable", text)
                : view.getTranslation("problem." + problem.reason()) + " " + text;
    }

    /**
     * Shows an error next to the input field in {@code scope} that caused it, and returns that
     * field. Returns empty if there is no such field.
     */
    public static Optional<HasValidation> showAtField(
            Component scope, ManagementException problem) {
        String name = problem.text().field();
        boolean isSetting = name.contains(".");
        Optional<HasValidation> field =
                INPUTS.getOrDefault(name, List.of(isSetting ? "value" : name)).stream()
                        .flatMap(id -> fields(scope, id))
                        .findFirst();
        field.ifPresent(found -> show(found, text(scope, problem)));
        return field;
    }

    /** Marks a field as invalid. */
    public static void show(HasValidation field, String message) {
        field.setErrorMessage(message);
        field.setInvalid(true);
    }

    private static Stream<HasValidation> fields(Component scope, String id) {
        // A text node, such as a button's label, throws when asked whether it is visible.
        if (scope.getElement().isTextNode() || !scope.isVisible()) {
            return Stream.empty();
        }
        return scope instanceof HasValidation field && isInputOf(scope.getId().orElse(""), id)
                ? Stream.of(field)
                : scope.getChildren().flatMap(child -> fields(child, id));
    }

    /** Returns whether an input's id ends with a field's name, as ldap-user-base with userBase. */
    static boolean isInputOf(String id, String field) {
        return !field.isEmpty() && words(id).endsWith(words(field));
    }

    private static String words(String name) {
        return "-" + name.replaceAll("(?=[A-Z])", "-").toLowerCase(Locale.ROOT);
    }

    /** Returns a translated sentence followed by one of the server's, which may be empty. */
    public static String append(String sentence, Text next) {
        return (sentence + " " + translate(next)).strip();
    }
}
