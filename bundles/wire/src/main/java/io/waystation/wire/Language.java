package io.waystation.wire;

/**
 * The codes for a client's programming language. A binary header carries the language as a byte,
 * and a JSON header carries its name.
 */
public final class Language {

    public static final int JAVA = 0;

    /** The code for an unknown language name or number. Clients and brokers treat it as opaque. */
    public static final int OTHER = 7;

    private static final String[] NAMES = {
        "JAVA", "CPP", "DOTNET", "PYTHON", "DELPHI", "ERLANG", "RUBY", "OTHER", "HTTP", "GO", "PHP",
        "OMS", "RUST", "NODE_JS"
    };

    private Language() {}

    /** Returns the name of a language number, or {@code OTHER} if it is out of range. */
    public static String name(int language) {
        return language >= 0 && language < NAMES.length ? NAMES[language] : NAMES[OTHER];
    }

    /** Returns the number of a language name, or {@link #OTHER} if it is unknown. */
    public static int number(String name) {
        for (int i = 0; i < NAMES.length; i++) {
            if (NAMES[i].equals(name)) {
                return i;
            }
        }
        return OTHER;
    }
}
