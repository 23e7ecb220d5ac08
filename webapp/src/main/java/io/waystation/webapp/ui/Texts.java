package io.waystation.webapp.ui;

import com.vaadin.flow.i18n.I18NProvider;

import java.text.MessageFormat;
import java.util.List;
import java.util.Locale;
import java.util.MissingResourceException;
import java.util.ResourceBundle;

/** The console's texts, in each of its languages. */
public final class Texts implements I18NProvider {

    private static final long serialVersionUID = 1;

    private static final String BUNDLE = "io.waystation.webapp.texts";
    static final List<Locale> LANGUAGES = List.of(Locale.ENGLISH, Locale.SIMPLIFIED_CHINESE);

    @Override
    public List<Locale> getProvidedLocales() {
        return LANGUAGES;
    }

    @Override
    public String getTranslation(String key, Locale locale, Object... values) {
        try {
            String pattern =
                    ResourceBundle.getBundle(
                                    BUNDLE,
                                    chinese(locale) ? Locale.SIMPLIFIED_CHINESE : Locale.ROOT,
                                    Texts.class.getClassLoader(),
                                    ResourceBundle.Control.getNoFallbackControl(
                                            ResourceBundle.Control.FORMAT_PROPERTIES))
                            .getString(key);
            return values.length == 0 ? pattern : new MessageFormat(pattern, locale).format(values);
        } catch (MissingResourceException e) {
            return "!" + key;
        }
    }

    /** The one of the console's languages that comes nearest. */
    static Locale closest(Locale locale) {
        return chinese(locale) ? Locale.SIMPLIFIED_CHINESE : Locale.ENGLISH;
    }

    private static boolean chinese(Locale locale) {
        return locale.getLanguage().equals(Locale.CHINESE.getLanguage());
    }
}
