package io.waystation.simulation.reference;

import io.waystation.launcher.Main;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.ConsoleCommand;
import io.waystation.launcher.cli.HelpCommand;

import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Generates {@code docs/reference/cli.md}. */
final class CliPage {

    /**
     * Maps each command base class to the title of the section that lists its options. Many
     * commands inherit these options, so they are described only once.
     */
    private static final Map<Class<?>, String> SHARED =
            Map.of(ClusterCommand.class, "Client options", ConsoleCommand.class, "API options");

    private final Markdown page = new Markdown();
    private final Map<String, List<ArgSpec>> sharedOptions = new TreeMap<>();

    private CliPage() {}

    static String text() {
        CommandLine root = new CommandLine(new Main());
        HelpCommand.joinSentences(root);
        return new CliPage().render(root.getCommandSpec());
    }

    private String render(CommandSpec root) {
        page.block(
                "# Command-line reference\n\n"
                        + "`waystation help COMMAND` prints the same information. Defaults are in"
                        + " parentheses.");
        page.block(Markdown.text(String.join("\n", root.usageMessage().footer())));
        page.table(
                children(root)
                        .map(
                                child ->
                                        List.of(
                                                link(child.name(), child.qualifiedName()),
                                                Markdown.text(
                                                        child.usageMessage().description()[0])))
                        .toList(),
                "Command",
                "Purpose");
        page.block("## Global options");
        arguments(root.args());
        children(root).forEach(child -> command(child, "##"));
        sharedOptions.forEach(
                (title, options) -> {
                    page.block("## " + title);
                    arguments(options);
                });
        return page.toString();
    }

    private void command(CommandSpec command, String heading) {
        page.block(heading + " " + command.qualifiedName());
        page.block(Markdown.text(String.join(" ", command.usageMessage().description())));
        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        own.sort(Comparator.comparing(argument -> ((PositionalParamSpec) argument).index().min()));
        command.options().stream()
                .filter(option -> !option.inherited() && !option.hidden())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(own::add);
        SHARED.forEach(
                (type, title) -> {
                    if (type.isInstance(command.userObject())) {
                        List<ArgSpec> shared =
                                own.stream()
                                        .filter(argument -> isDeclaredBy(type, argument))
                                        .toList();
                        own.removeIf(argument -> isDeclaredBy(type, argument));
                        sharedOptions.putIfAbsent(title, shared);
                        page.block("Accepts the " + link(title, title) + ".");
                    }
                });
        arguments(own);
        children(command).forEach(child -> command(child, heading + "#"));
    }

    /** Returns whether the argument is declared by the type or by one of its mixins. */
    private static boolean isDeclaredBy(Class<?> type, ArgSpec argument) {
        Class<?> owner = ((Member) argument.userObject()).getDeclaringClass();
        return owner == type
                || Stream.of(type.getDeclaredFields()).anyMatch(field -> field.getType() == owner);
    }

    private void arguments(List<ArgSpec> arguments) {
        page.table(
                arguments.stream()
                        .map(
                                argument ->
                                        List.of(
                                                Markdown.code(syntax(argument)),
                                                requiredLabel(argument),
                                                Markdown.text(
                                                        String.join(" ", argument.description()))))
                        .toList(),
                "Argument",
                "Required",
                "Description");
    }

    private static String syntax(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            return String.join(", ", option.names())
                    + (option.arity().max() > 0 ? " " + option.paramLabel() : "");
        }
        return argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
    }

    private static String requiredLabel(ArgSpec argument) {
        if (argument.group() != null) {
            return argument.group().multiplicity().min() > 0 ? "one of these" : "";
        }
        return argument.required() ? "yes" : "";
    }

    private static Stream<CommandSpec> children(CommandSpec command) {
        return command.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .filter(child -> !child.usageMessage().hidden());
    }

    private static String link(String label, String heading) {
        return "[%s](#%s)".formatted(label, heading.toLowerCase(Locale.ROOT).replace(' ', '-'));
    }
}
