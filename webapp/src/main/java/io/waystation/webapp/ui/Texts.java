package io.waystation.webapp.ui;

import com.vaadin.flow.i18n.I18NProvider;

import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.text.MessageFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;

/**
 * Provides the console's translated texts. There is one resource bundle per feature and language,
 * and keys are unique across all bundles. Thread-safe.
 */
public final class Texts implements I18NProvider {
    private static final long serialVersionUID = 1;

    static final List<Locale> LANGUAGES = List.of(Locale.ENGLISH, Locale.SIMPLIFIED_CHINESE);

    static final List<String> BUNDLES =
            List.of(
                    "alarms",
                    "backups",
                    "bridges",
                    "broker-groups",
                    "common",
                    "configuration",
                    "connections",
                    "client-certificates",
                    "dead-letters",
                    "jms",
                    "messaging",
                    "migration",
                    "monitoring",
                    "nodes",
                    "oidc",
                    "options",
                    "outbound",
                    "picture",
                    "plugins",
                    "quarantine",
                    "resilience",
                    "operations",
                    "restore",
                    "roles",
                    "topology",
                    "trace",
                    "secrets",
                    "security",
                    "settings",
                    "setup",
                    "sign-in",
                    "sites",
                    "syslog",
                    "tls",
                    "undelete",
                    "zones");

    private static final Properties ENGLISH = loadAll("");
    private static final Properties CHINESE = loadAll("_zh_CN");
    private static final Properties CHINESE_DESCRIPTIONS = load("descriptions_zh_CN");

    private static Properties loadAll(String suffix) {
        Properties all = new Properties();
        BUNDLES.forEach(bundle -> all.putAll(load(bundle + suffix)));
        return all;
    }

    static Properties load(String bundle) {
        String path = "/io/waystation/webapp/texts/" + bundle + ".properties";
        try (InputStream in = Objects.requireNonNull(Texts.class.getResourceAsStream(path), path)) {
            Properties texts = new Properties();
            texts.load(new InputStreamReader(in, StandardCharsets.UTF_8));
            return texts;
        } catch (IOException e) {
            throw new UncheckedIOException("Failed to read " + path, e);
        }
    }

    @Override
    public List<Locale> getProvidedLocales() {
        return LANGUAGES;
    }

    @Override
    public String getTranslation(String key, Locale locale, Object... values) {
        String pattern = (isChinese(locale) ? CHINESE : ENGLISH).getProperty(key);
        if (pattern == null) {
            return "!" + key;
        }
        // Apostrophes in the bundles are plain text, not MessageFormat quotes.
        return values.length == 0
                ? pattern
                : new MessageFormat(pattern.replace("'", "''"), locale).format(values);
    }

    /** Returns the translation of a setting's declared description, if there is one. */
    public static Optional<String> description(String key, Locale locale) {
        return Optional.ofNullable(CHINESE_DESCRIPTIONS.getProperty(key))
                .filter(_ -> isChinese(locale));
    }

    /** Returns the supported language that best matches a locale. */
    static Locale closest(Locale locale) {
        return isChinese(locale) ? Locale.SIMPLIFIED_CHINESE : Locale.ENGLISH;
    }

    static boolean isChinese(Locale locale) {
        return locale.getLanguage().equals(Locale.CHINESE.getLanguage());
    }
}
