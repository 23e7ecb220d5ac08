package io.waystation.bridge.activemq;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * An XML element that remembers what has been read of it, so that the rest can be reported. Names
 * have no namespace. Not thread-safe.
 */
final class Element {
    /** The attributes that tell an element from its siblings, the most telling one first. */
    private static final List<String> NAMING =
            List.of("queue", "topic", "physicalName", "username", "name", "resource", "class");

    final String name;
    final List<Element> children = new ArrayList<>();
    final StringBuilder content = new StringBuilder();

    private final String file;
    private final int line;
    private final Map<String, String> attributes;
    private final Set<String> unread;
    private final Set<String> unusable = new TreeSet<>();
    private boolean isRead;

    Element(String file, int line, String name, Map<String, String> attributes) {
        this.file = file;
        this.line = line;
        this.name = name;
        this.attributes = attributes;
        unread = new TreeSet<>(attributes.keySet());
        unread.removeAll(Set.of("id", "schemaLocation"));
    }

    /** Returns whether a value is encrypted by Jasypt. */
    static boolean isEncrypted(String value) {
        return value.strip().startsWith("ENC(") && value.strip().endsWith(")");
    }

    Place place() {
        Optional<String> naming = NAMING.stream().filter(this::has).findFirst();
        return new Place(
                file, line, name + naming.map(key -> " " + key + "=" + raw(key)).orElse(""));
    }

    /** Returns this element and all below it. */
    Stream<Element> tree() {
        return Stream.concat(Stream.of(this), children.stream().flatMap(Element::tree));
    }

    /** Returns the elements at a path below this one, and marks the path as read. */
    List<Element> read(String... path) {
        List<Element> found = List.of(this);
        isRead = true;
        for (String step : path) {
            found =
                    found.stream()
                            .flatMap(parent -> parent.children.stream())
                            .filter(child -> child.name.equals(step))
                            .toList();
            found.forEach(each -> each.isRead = true);
        }
        return found;
    }

    /** Excludes this element and all below it from further reports. */
    void dismiss() {
        isRead = true;
        unread.clear();
        unusable.clear();
        children.forEach(Element::dismiss);
    }

    boolean isRead() {
        return isRead;
    }

    /** Returns whether every attribute and every child has been read. */
    boolean isUnderstood() {
        return unread.isEmpty()
                && unusable.isEmpty()
                && children.stream().allMatch(Element::isRead);
    }

    Set<String> unreadAttributes() {
        return unread;
    }

    /** Returns the attributes that have been read, but whose value is unknown or malformed. */
    Set<String> unusableAttributes() {
        return unusable;
    }

    Collection<String> values() {
        return attributes.values();
    }

    void replaceValues(UnaryOperator<String> replacement) {
        attributes.replaceAll((_, value) -> replacement.apply(value));
    }

    boolean has(String key) {
        return attributes.containsKey(key);
    }

    /** Returns whether a Spring property is set here, by an attribute or a child. */
    boolean sets(String property) {
        return has(property)
                || has(property + "-ref")
                || children.stream().anyMatch(child -> child.name.equals(property));
    }

    /** Returns an attribute with any placeholders that remain; empty if it is absent. */
    String raw(String key) {
        return attributes.getOrDefault(key, "");
    }

    /** Marks an attribute as read, and returns it like {@link #raw}. */
    String take(String key) {
        unread.remove(key);
        return raw(key);
    }

    /** Returns an attribute, unless it has a placeholder or an expression, or is encrypted. */
    Optional<String> text(String key) {
        return value(key, Function.identity());
    }

    boolean flag(String key, boolean ifAbsent) {
        return value(key, Element::flag).orElse(ifAbsent);
    }

    long number(String key, long ifAbsent) {
        return value(key, text -> text.matches("\\s*-?\\d{1,18}\\s*") ? text.strip() : null)
                .map(Long::valueOf)
                .orElse(ifAbsent);
    }

    private <T> Optional<T> value(String key, Function<String, @Nullable T> parser) {
        String text = take(key);
        if (!has(key)) {
            return Optional.empty();
        }
        boolean isKnown = !text.contains("${") && !text.contains("#{") && !isEncrypted(text);
        T value = isKnown ? parser.apply(text) : null;
        if (value == null) {
            unusable.add(key);
        }
        return Optional.ofNullable(value);
    }

    private static @Nullable Boolean flag(String text) {
        return switch (text.strip().toLowerCase(Locale.ROOT)) {
            case "true", "on", "yes", "1" -> true;
            case "false", "off", "no", "0" -> false;
            default -> null;
        };
    }
}
