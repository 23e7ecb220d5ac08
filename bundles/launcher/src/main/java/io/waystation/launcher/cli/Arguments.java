package io.waystation.launcher.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The options and parameters of a command or mixin, by the names of their Java fields. Those of its
 * mixins and groups are included, and those that all {@link ConsoleCommand}s have are not.
 * Immutable.
 */
public final class Arguments {
    static final String DRY_RUN = "--dry-run";
    static final String YES = "--yes";

    private final List<String> opaque;
    private final List<Argument> all = new ArrayList<>();

    private record Argument(Field field, @Nullable Object value) {
        boolean isOption(String name) {
            Option option = field.getAnnotation(Option.class);
            return option != null && List.of(option.names()).contains(name);
        }

        boolean isData() {
            return (field.isAnnotationPresent(Option.class)
                            || field.isAnnotationPresent(Parameters.class))
                    && !isOption(DRY_RUN)
                    && !isOption(YES);
        }
    }

    private Arguments(Object holder, List<String> opaque) {
        this.opaque = opaque;
        collect(holder);
    }

    /** Reads the current values of an object's arguments. */
    public static Arguments of(Object holder) {
        return of(holder, List.of());
    }

    /** Like {@link #of(Object)}, without the arguments of the mixins that have the given names. */
    static Arguments of(Object holder, List<String> opaque) {
        return new Arguments(holder, opaque);
    }

    private void collect(Object holder) {
        for (Class<?> type = holder.getClass();
                type != Object.class && type != RequestCommand.class;
                type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                Object value = read(field, holder);
                all.add(new Argument(field, value));
                if (value != null
                        && !opaque.contains(field.getName())
                        && (field.isAnnotationPresent(Mixin.class)
                                || field.isAnnotationPresent(ArgGroup.class))) {
                    collect(value);
                }
            }
        }
    }

    private static @Nullable Object read(Field field, Object holder) {
        try {
            field.setAccessible(true);
            return field.get(holder);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the names of all arguments except {@code --dry-run} and {@code --yes}. */
    List<String> names() {
        return all.stream().filter(Argument::isData).map(each -> each.field().getName()).toList();
    }

    /** Returns a new map with the values of the {@link #names} that are not null. */
    public Map<String, Object> values() {
        Map<String, Object> values = new TreeMap<>();
        for (Argument argument : all) {
            Object value = argument.value();
            if (argument.isData() && value != null) {
                values.put(argument.field().getName(), value);
            }
        }
        return values;
    }

    /** Returns the value of a field that is not null. It may also be a mixin. */
    Object get(String name) {
        return all.stream()
                .filter(each -> each.field().getName().equals(name))
                .map(each -> Objects.requireNonNull(each.value(), name))
                .findFirst()
                .orElseThrow();
    }

    boolean isGiven(String flag) {
        return all.stream()
                .anyMatch(each -> each.isOption(flag) && Objects.equals(each.value(), true));
    }
}
