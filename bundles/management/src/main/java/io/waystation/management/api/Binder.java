package io.waystation.management.api;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import io.waystation.management.Default;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import org.jspecify.annotations.Nullable;

import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Parameter;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Converts the fields of a request to typed arguments. Unambiguous spellings such as {@code "True"}
 * and {@code "8"} are accepted. Any other mismatch throws a {@link ManagementException} (INVALID)
 * that names the field but not the value, which may be a secret.
 */
final class Binder {
    private static final int NUMBER_CHARS_MAX = 40;

    /** The input budget counts the items of an array, but not those within a string. */
    private static final int SEPARATED_ITEMS_MAX = 10_000;

    private Binder() {}

    static boolean isRequired(Parameter parameter) {
        // Compare names, because a plugin's bundle has its own copy of the annotation.
        return !parameter.isAnnotationPresent(Default.class)
                && Stream.of(parameter.getAnnotatedType().getAnnotations())
                        .map(each -> each.annotationType().getName())
                        .noneMatch(Nullable.class.getName()::equals);
    }

    /** Rejects a request field that is none of the known ones. */
    static void checkUnknown(JsonNode object, List<String> known) {
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            String field = entry.getKey();
            if (known.stream().noneMatch(field::equalsIgnoreCase)) {
                throw Reason.INVALID
                        .because(
                                "FIELD_UNKNOWN",
                                "Unknown field \"{0}\"; the fields are {1}",
                                field,
                                known)
                        .at(field);
            }
        }
    }

    /** Returns the value of the field that has the parameter's name, in any letter case. */
    static @Nullable Object field(JsonNode object, Parameter parameter) {
        String name = parameter.getName();
        List<JsonNode> found =
                object.propertyStream()
                        .filter(field ->
                                field.getKey().equalsIgnoreCase(name) && !field.getValue().isNull())
                        .map(Map.Entry::getValue)
                        .toList();
        if (found.size() > 1) {
            throw mustBe(name, "given only once");
        }
        if (!found.isEmpty()) {
            return convert(name, found.getFirst(), parameter.getParameterizedType());
        }
        if (isRequired(parameter)) {
            throw Reason.INVALID
                    .because("FIELD_REQUIRED", "The field \"{0}\" is required", name)
                    .at(name);
        }
        return defaultOf(parameter);
    }

    static @Nullable Object defaultOf(Parameter parameter) {
        Default fallback = parameter.getAnnotation(Default.class);
        return fallback == null
                ? null
                : convert(
                        parameter.getName(),
                        TextNode.valueOf(fallback.value()),
                        parameter.getParameterizedType());
    }

    static Object convert(String name, JsonNode value, Type target) {
        JavaType type = Json.MAPPER.constructType(target);
        Class<?> raw = MethodType.methodType(type.getRawClass()).wrap().returnType();
        if (raw == String.class) {
            return scalar(name, value, "a string");
        } else if (raw == Boolean.class) {
            return flag(name, value);
        } else if (raw == Long.class) {
            return wholeNumber(name, value);
        } else if (raw == Integer.class) {
            return integer(name, value);
        } else if (raw.isEnum()) {
            return constant(name, value, raw);
        } else if (type.isCollectionLikeType()) {
            return collection(name, value, type);
        } else if (type.isMapLikeType()) {
            return map(name, value, type);
        } else if (raw.isRecord()) {
            return record(name, value, raw);
        }
        try {
            return Json.MAPPER.convertValue(value, type);
        } catch (IllegalArgumentException e) {
            throw mustBe(name, "of type " + raw.getSimpleName());
        }
    }

    private static String scalar(String name, JsonNode value, String expected) {
        if (!value.isValueNode()) {
            throw mustBe(name, expected);
        }
        return value.isNull() ? "" : value.asText();
    }

    private static boolean flag(String name, JsonNode value) {
        return switch (scalar(name, value, "true or false").strip().toLowerCase(Locale.ROOT)) {
            case "true", "yes", "1" -> true;
            case "false", "no", "0" -> false;
            default -> throw mustBe(name, "true or false");
        };
    }

    private static long wholeNumber(String name, JsonNode value) {
        String expected = "a whole number";
        String text = scalar(name, value, expected).strip();
        // Reject a string with a decimal point, because in some locales "1.000" means one thousand.
        if (text.length() > NUMBER_CHARS_MAX || (value.isTextual() && text.contains("."))) {
            throw mustBe(name, expected);
        }
        try {
            return new BigDecimal(text).longValueExact();
        } catch (NumberFormatException | ArithmeticException e) {
            throw mustBe(name, expected);
        }
    }

    static int integer(String name, JsonNode value) {
        long number = wholeNumber(name, value);
        if (number != (int) number) {
            throw mustBe(name, "a whole number of at most 32 bits");
        }
        return (int) number;
    }

    private static Object constant(String name, JsonNode value, Class<?> type) {
        List<?> all = List.of(type.getEnumConstants());
        String text = scalar(name, value, "one of " + all).strip();
        return all.stream()
                .filter(each -> each.toString().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> mustBe(name, "one of " + all));
    }

    private static Collection<Object> collection(String name, JsonNode value, JavaType type) {
        Collection<Object> items =
                type.hasRawClass(Set.class) ? new LinkedHashSet<>() : new ArrayList<>();
        Stream<? extends JsonNode> elements =
                value.isArray() ? value.valueStream() : separatedItems(name, value);
        elements.forEach(element -> items.add(convert(name, element, type.getContentType())));
        return items;
    }

    private static Stream<TextNode> separatedItems(String name, JsonNode value) {
        String[] items =
                scalar(name, value, "an array or a comma-separated string")
                        .split(",", SEPARATED_ITEMS_MAX + 1);
        if (items.length > SEPARATED_ITEMS_MAX) {
            throw mustBe(name, "an array if it has more than " + SEPARATED_ITEMS_MAX + " items");
        }
        return Stream.of(items)
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(TextNode::valueOf);
    }

    private static Map<Object, Object> map(String name, JsonNode value, JavaType type) {
        if (!value.isObject() && !"".equals(value.textValue())) {
            throw mustBe(name, "an object");
        }
        Map<Object, Object> entries = new LinkedHashMap<>();
        value.forEachEntry((key, entry) ->
                entries.put(
                        convert(key, TextNode.valueOf(key), type.getKeyType()),
                        convert(key, entry, type.getContentType())));
        return entries;
    }

    private static Object record(String name, JsonNode value, Class<?> type) {
        if (!value.isObject()) {
            throw mustBe(name, "an object");
        }
        Constructor<?> constructor = Reflection.canonicalConstructor(type);
        List<Parameter> components = List.of(constructor.getParameters());
        checkUnknown(value, components.stream().map(Parameter::getName).toList());
        return Reflection.construct(
                constructor,
                components.stream().map(component -> field(value, component)).toArray());
    }

    static ManagementException mustBe(String field, String expected) {
        return Reason.INVALID
                .because("FIELD_TYPE", "The field \"{0}\" must be {1}", field, expected)
                .at(field);
    }
}
