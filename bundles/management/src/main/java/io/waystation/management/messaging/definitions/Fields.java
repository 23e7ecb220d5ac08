package io.waystation.management.messaging.definitions;

import io.waystation.management.ClientErrors;
import io.waystation.management.ManagementException;
import io.waystation.management.Rejection;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;

import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * A YAML mapping. A value has the type that its reader asks for, so that names such as {@code 007}
 * and {@code no} stay as written. Every error is a {@link LineException}. Immutable.
 */
final class Fields {
    private static final int TEXT_CHARS_MAX = 1_000;

    /** Leading zeros and separators are ambiguous: {@code 010} is 8 in YAML 1.1. */
    private static final Pattern NUMBER = Pattern.compile("0|[1-9][0-9]{0,18}");

    private final int line;
    private final Map<String, NodeTuple> fields = new LinkedHashMap<>();

    Fields(Node node) {
        line = line(node);
        if (!(node instanceof MappingNode mapping)) {
            throw new LineException(
                    line,
                    Text.of("DEFINITION_NOT_FIELDS", "Expected fields in the form 'key: value'"));
        }
        for (NodeTuple field : mapping.getValue()) {
            String key = text("key", field.getKeyNode());
            if (fields.put(key, field) != null) {
                throw error(key, Rejection.DEFINED_TWICE.text(key));
            }
        }
    }

    int line() {
        return line;
    }

    Set<String> keys() {
        return fields.keySet();
    }

    boolean has(String key) {
        return fields.containsKey(key);
    }

    void allowOnly(Collection<String> known) {
        for (String key : keys()) {
            if (!known.contains(key)) {
                throw error(
                        key,
                        Text.of(
                                "DEFINITION_FIELD_UNKNOWN",
                                "Unknown field \"{0}\"; the fields are {1}",
                                key,
                                known));
            }
        }
    }

    String text(String key) {
        return text(key, value(key));
    }

    String text(String key, String ifAbsent) {
        return has(key) ? text(key) : ifAbsent;
    }

    long number(String key, long min, long max) {
        String text = text(key);
        // Nineteen digits fit an unsigned long; those beyond a signed one become negative.
        long number = NUMBER.matcher(text).matches() ? Long.parseUnsignedLong(text) : -1;
        require(
                number >= min && number <= max,
                key,
                Text.of(
                        "DEFINITION_NUMBER",
                        "{0} must be {1} to {2} in plain digits, not '{3}'",
                        key,
                        min,
                        max,
                        text));
        return number;
    }

    int number(String key, int min, int max, int ifAbsent) {
        return has(key) ? (int) number(key, min, max) : ifAbsent;
    }

    boolean flag(String key, boolean ifAbsent) {
        return switch (text(key, Boolean.toString(ifAbsent)).toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default ->
                    throw error(key, Text.of("DEFINITION_FLAG", "{0} must be true or false", key));
        };
    }

    Optional<Fields> mapping(String key) {
        return isEmpty(key) ? Optional.empty() : Optional.of(new Fields(value(key)));
    }

    List<Fields> list(String key) {
        if (isEmpty(key)) {
            return List.of();
        }
        if (!(value(key) instanceof SequenceNode list)) {
            throw error(
                    key,
                    Text.of(
                            "DEFINITION_LIST",
                            "{0} must be a list whose entries start with '- '",
                            key));
        }
        return list.getValue().stream().map(Fields::new).toList();
    }

    /** Returns a list of values. A single value is a list of one. */
    List<String> texts(String key) {
        return value(key) instanceof SequenceNode list
                ? list.getValue().stream().map(each -> text(key, each)).toList()
                : List.of(text(key));
    }

    void require(boolean condition, String key, Text problem) {
        if (!condition) {
            throw error(key, problem);
        }
    }

    /** Runs a feature's own validation, and reports its error at the line of a field. */
    void check(String key, Runnable validation) {
        String _ =
                at(
                        key,
                        () -> {
                            validation.run();
                            return key;
                        });
    }

    /** Like {@link #check}, for a validation with a result. */
    <T> T at(String key, Supplier<T> validation) {
        try {
            return validation.get();
        } catch (ManagementException e) {
            throw new LineException(line(key), e.reason(), Text.of(e));
        } catch (WireException | IllegalArgumentException e) {
            throw error(key, ClientErrors.text(e));
        }
    }

    LineException error(String key, Text problem) {
        return new LineException(line(key), problem);
    }

    private boolean isEmpty(String key) {
        return !has(key) || value(key).getTag().equals(Tag.NULL);
    }

    private Node value(String key) {
        NodeTuple field = fields.get(key);
        if (field == null) {
            throw error(
                    key,
                    Text.of("DEFINITION_FIELD_REQUIRED", "The field \"{0}\" is required", key));
        }
        return field.getValueNode();
    }

    private int line(String key) {
        NodeTuple field = fields.get(key);
        return field == null ? line : line(field.getKeyNode());
    }

    private static int line(Node node) {
        return YamlText.line(node.getStartMark());
    }

    private static String text(String key, Node node) {
        if (node instanceof ScalarNode scalar
                && !node.getTag().equals(Tag.NULL)
                && scalar.getValue().length() <= TEXT_CHARS_MAX) {
            return scalar.getValue();
        }
        throw new LineException(
                line(node),
                Text.of(
                        "DEFINITION_VALUE",
                        "{0} needs one value of at most {1} characters",
                        key,
                        TEXT_CHARS_MAX));
    }
}
