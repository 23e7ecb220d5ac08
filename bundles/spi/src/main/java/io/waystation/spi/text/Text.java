package io.waystation.spi.text;

import org.jspecify.annotations.Nullable;

import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An error, a failed precondition or another message for an operator. {@link #toString} is the
 * English wording; the code and the arguments let programs recognize and translate it. Immutable.
 *
 * <p>Two texts are equal if their wording is, because an earlier release passes on only that.
 */
public final class Text implements Serializable {
    private static final long serialVersionUID = 1;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");

    /** The absence of a message. */
    public static final Text EMPTY = plain("");

    private final String english;
    private final String code;
    private final String field;
    private final List<Text> arguments;

    Text(String english, String code, String field, List<Text> arguments) {
        this.english = english;
        this.code = code;
        this.field = field;
        this.arguments = List.copyOf(arguments);
    }

    /**
     * Declares a message.
     *
     * @param code a unique name in upper case; it and the order of its arguments never change
     * @param template the English wording with the placeholders {0} to {9}; nothing is escaped
     * @param arguments the placeholders' values; one that is a {@code Text} keeps its own code
     */
    public static Text of(String code, String template, @Nullable Object... arguments) {
        List<Text> values = Stream.of(arguments).map(Text::valueOf).toList();
        return new Text(fill(template, values), code, "", values);
    }

    /** Returns an exception's message, with its code if it has one. */
    public static Text of(Throwable failure) {
        return failure instanceof Coded coded ? coded.text() : valueOf(failure.getMessage());
    }

    /** Returns a text that is never translated, such as a name or a library's message. */
    public static Text plain(String english) {
        return new Text(english, "", "", List.of());
    }

    /** Returns a sequence of texts, names and punctuation. It has no code of its own. */
    public static Text concat(@Nullable Object... parts) {
        List<Text> all =
                Stream.of(parts).map(Text::valueOf).filter(part -> !part.isEmpty()).toList();
        if (all.size() == 1) {
            return all.getFirst();
        }
        String english = all.stream().map(Text::toString).collect(Collectors.joining());
        return all.stream().allMatch(Text::isPlain)
                ? plain(english)
                : new Text(english, "", "", all);
    }

    /** Returns a {@linkplain #concat sequence} with a separator between the parts. */
    public static Text join(String separator, Collection<?> parts) {
        List<Object> all = new ArrayList<>();
        parts.forEach(part -> all.addAll(List.of(separator, part)));
        return concat(all.stream().skip(1).toArray());
    }

    /**
     * Restores a text from its wording and its {@link #codes}. The result is plain if the codes are
     * empty or malformed.
     */
    public static Text decode(String english, String codes) {
        return TextCodec.decode(english, codes);
    }

    /** Replaces a template's placeholders. One that has no value stays as it is. */
    public static String fill(String template, List<?> values) {
        return PLACEHOLDER
                .matcher(template)
                .replaceAll(at -> {
                    int index = Integer.parseInt(at.group(1));
                    return Matcher.quoteReplacement(
                            index < values.size() ? String.valueOf(values.get(index)) : at.group());
                });
    }

    /** Returns a text as it is, and any other value as plain text. */
    public static Text valueOf(@Nullable Object value) {
        return value instanceof Text text ? text : plain(String.valueOf(value));
    }

    /** Returns this text as an error about the given field of a request. */
    public Text at(String field) {
        return new Text(english, code, field, arguments);
    }

    /**
     * Applies a function to the wording and to every argument, for example to make them printable.
     */
    public Text map(UnaryOperator<String> change) {
        return new Text(
                change.apply(english),
                code,
                field,
                arguments.stream().map(each -> each.map(change)).toList());
    }

    /** Returns the code; empty for a plain text and for a sequence. */
    public String code() {
        return code;
    }

    /** Returns the placeholders' values, or the parts of a sequence. */
    public List<Text> arguments() {
        return arguments;
    }

    /** Returns the field that this text names, or else the first that an argument names, or "". */
    public String field() {
        return !field.isEmpty()
                ? field
                : arguments.stream()
                        .map(Text::field)
                        .filter(name -> !name.isEmpty())
                        .findFirst()
                        .orElse("");
    }

    /** Returns everything but the wording, for sending or storing beside it; empty if plain. */
    public String codes() {
        return TextCodec.encode(this);
    }

    /** Returns whether this text consists of its wording alone. */
    public boolean isPlain() {
        return code.isEmpty() && field.isEmpty() && arguments.isEmpty();
    }

    public boolean isEmpty() {
        return english.isEmpty();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Text text && english.equals(text.english);
    }

    @Override
    public int hashCode() {
        return english.hashCode();
    }

    @Override
    public String toString() {
        return english;
    }
}
