package io.waystation.jms.message;

import java.io.InvalidClassException;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The classes that a received {@code ObjectMessage} may contain: the JDK's value and collection
 * types, and those that the connection URL adds. Immutable.
 */
public final class ClassAllowList {

    /** The name of the connection URL option that lists additional allowed classes. */
    public static final String OPTION = "allowedClasses";

    private static final Pattern JDK_TYPES =
            Pattern.compile(
                    "java\\.lang\\.(Boolean|Byte|Short|Character|Integer|Long|Float|Double|Number"
                            + "|String|StringBuffer|StringBuilder|Enum|Object|Comparable"
                            + "|String\\$CaseInsensitiveComparator)"
                            + "|java\\.(math|time|time\\.chrono|util|util\\.concurrent"
                            + "|util\\.concurrent\\.(atomic|locks))\\.[^.]+"
                            + "|java\\.sql\\.(Date|Time|Timestamp)|java\\.net\\.URI"
                            + "|java\\.io\\.Serializable|sun\\.util\\.calendar\\.ZoneInfo");
    private static final Pattern ENTRY =
            Pattern.compile(
                    "\\*|[\\p{javaJavaIdentifierPart}.]*\\p{javaJavaIdentifierPart}(\\.\\*\\*?)?");

    static final ClassAllowList ALL = parse("*");

    private final Set<String> names;

    private ClassAllowList(Set<String> names) {
        this.names = names;
    }

    /**
     * Parses a comma-separated list of classes and packages. A class includes its nested classes; a
     * package, with or without {@code .*}, includes its subpackages; {@code *} allows everything.
     *
     * @throws IllegalArgumentException if an entry is none of these
     */
    public static ClassAllowList parse(String list) {
        Set<String> names = new HashSet<>();
        for (String part : list.split(",", -1)) {
            String entry = part.trim();
            if (ENTRY.matcher(entry).matches()) {
                names.add(entry.replaceFirst("\\.\\*+$", ""));
            } else if (!entry.isEmpty()) {
                throw new IllegalArgumentException(
                        OPTION + ": '" + entry + "' is not a class or package name");
            }
        }
        return new ClassAllowList(names);
    }

    /**
     * Throws if the class is not allowed. The name has the format of {@link Class#getName}. An
     * array is allowed if its element type is.
     */
    void check(String className) throws InvalidClassException {
        String name = className;
        if (name.startsWith("[")) {
            if (!name.endsWith(";")) {
                return;
            }
            name = name.substring(name.indexOf('L') + 1, name.length() - 1);
        }
        if (!allows(name)) {
            throw new InvalidClassException(
                    "Class "
                            + name
                            + " is not allowed in an ObjectMessage; if you trust it, add "
                            + OPTION
                            + "="
                            + name
                            + " to the connection URL");
        }
    }

    /** Returns whether the class with this name, which is not an array, is allowed. */
    public boolean allows(String name) {
        return names.contains("*")
                || names.contains(name)
                || JDK_TYPES.matcher(name).matches()
                || names.stream()
                        .anyMatch(outer ->
                                name.startsWith(outer + '.') || name.startsWith(outer + '$'));
    }
}
