package io.waystation.management.service;

import io.waystation.management.Action;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds the feature classes, which are the types that the accessors of {@link Operator} return. */
public final class Features {
    private Features() {}

    /** Returns the actions that the feature classes declare, by name. */
    public static Map<String, Action> actions() {
        return accessors().stream()
                .flatMap(accessor -> Stream.of(accessor.getReturnType().getFields()))
                .filter(field -> field.getType() == Action.class)
                .distinct()
                .map(Features::action)
                .collect(Collectors.toMap(Action::name, action -> action));
    }

    /** Returns the methods of {@link Operator} that can return a feature. */
    public static List<Method> accessors() {
        return Stream.of(Operator.class.getMethods())
                .filter(method -> method.getParameterCount() == 0)
                .filter(
                        method ->
                                method.getReturnType()
                                        .getName()
                                        .startsWith(Action.class.getPackageName()))
                .toList();
    }

    private static Action action(Field constant) {
        try {
            return (Action) constant.get(null);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
