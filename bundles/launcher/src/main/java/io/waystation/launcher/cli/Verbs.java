package io.waystation.launcher.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Translates the verbs of Kafka's tools and kubectl: {@code describe}, {@code get} and {@code ls}.
 * Stateless.
 */
public final class Verbs {
    private static final List<String> FOREIGN = List.of("describe", "get", "ls");

    private Verbs() {}

    /**
     * Returns the arguments with this command line's own verb, as in {@code topic show} for {@code
     * topic describe} or {@code describe topic}.
     */
    public static String[] translate(Class<?> root, String... given) {
        List<String> arguments = new ArrayList<>(List.of(given));
        if (Collections.disjoint(arguments, FOREIGN)) {
            return given;
        }
        Class<?> command = root;
        for (int i = 0;
                i < arguments.size()
                        && command.getAnnotation(Command.class).subcommands().length > 0;
                i++) {
            String word = arguments.get(i);
            if (word.equals("--home")) {
                i++;
                continue;
            }
            if (FOREIGN.contains(word) && command == root && i + 1 < arguments.size()) {
                String noun = arguments.get(i + 1);
                arguments.set(
                        i, child(root, noun).isPresent() ? noun : noun.replaceFirst("s$", ""));
                arguments.set(i + 1, word);
                if (child(root, arguments.get(i))
                        .filter(CommandGroup.class::isAssignableFrom)
                        .isEmpty()) {
                    return given;
                }
            } else if (FOREIGN.contains(word)) {
                boolean hasName = hasName(command, arguments.subList(i + 1, arguments.size()));
                arguments.set(i, ownVerb(command, word, hasName));
            }
            command = child(command, arguments.get(i)).orElse(command);
        }
        return arguments.toArray(String[]::new);
    }

    /** Returns whether an argument is neither an option nor an option's value. */
    private static boolean hasName(Class<?> command, List<String> rest) {
        Set<String> withValue = new HashSet<>(Set.of("--home"));
        Stream.of("list", "show", "status")
                .flatMap(verb -> child(command, verb).stream())
                .flatMap(type -> new CommandLine(type).getCommandSpec().options().stream())
                .filter(option -> option.arity().min() > 0)
                .forEach(option -> withValue.addAll(List.of(option.names())));
        for (int i = 0; i < rest.size(); i++) {
            String word = rest.get(i);
            if (!word.startsWith("-")) {
                return true;
            }
            if (withValue.contains(word)) {
                i++;
            }
        }
        return false;
    }

    private static String ownVerb(Class<?> command, String verb, boolean hasName) {
        Stream<String> candidates =
                verb.equals("ls") || !hasName
                        ? Stream.of("list", "status", "show")
                        : Stream.of("show", "status");
        return candidates.filter(name -> child(command, name).isPresent()).findFirst().orElse(verb);
    }

    private static Optional<Class<?>> child(Class<?> command, String name) {
        return Stream.of(command.getAnnotation(Command.class).subcommands())
                .filter(type ->
                        type.getAnnotation(Command.class).name().equals(name)
                                || List.of(type.getAnnotation(Command.class).aliases())
                                        .contains(name))
                .findFirst();
    }
}
