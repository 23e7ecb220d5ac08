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

import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Generates {@code docs/reference/cli.md}. */
final class CliPage {

    /** Options that many commands inherit. Each set is described once, in a section of its own. */
    private static final List<OptionSet> OPTION_SETS =
            List.of(
                    OptionSet.of("API options", ConsoleCommand.class),
                    OptionSet.of("Client options", ClusterCommand.class),
                    new OptionSet(
                            "Backup target options",
                            (_, owner) -> owner.getSimpleName().equals("TargetAccess")));

    /** An argument that this many subcommands have is described once, with their parent. */
    private static final int COMMON_USES_MIN = 3;

    /**
     * @param contains tests a command, and the class that declares one of its options
     */
    private record OptionSet(String title, BiPredicate<Object, Class<?>> contains) {

        /** Returns the options that a base class of commands, or one of its mixins, declares. */
        static OptionSet of(String title, Class<?> base) {
            List<Class<?>> mixins =
                    Stream.of(base.getDeclaredFields()).<Class<?>>map(Field::getType).toList();
            return new OptionSet(
                    title,
                    (command, owner) ->
                            base.isInstance(command) && (owner == base || mixins.contains(owner)));
        }
    }

    private record Argument(
            String syntax, String required, String description, boolean isPositional) {

        static Argument of(ArgSpec argument) {
            return new Argument(
                    Markdown.code(CliPage.syntax(argument)),
                    requiredLabel(argument),
                    Markdown.text(String.join(" ", argument.description())),
                    argument.isPositional());
        }
    }

    /**
     * @param own the arguments that belong to no option set, with the positional ones first
     * @param optionSets links to the option sets that the command accepts
     */
    private record Command(
            CommandSpec spec, String heading, List<Argument> own, List<String> optionSets) {}

    private final Markdown page = new Markdown();
    private final Map<String, List<Argument>> sharedOptions = new TreeMap<>();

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
                        .map(child ->
                                List.of(
                                        link(child.name(), child.qualifiedName()),
                                        Markdown.text(child.usageMessage().description()[0])))
                        .toList(),
                "Command",
                "Purpose");
        page.block("## Global options");
        arguments(root.args().stream().map(Argument::of).toList());
        children(root).forEach(this::family);
        sharedOptions.forEach((title, options) -> {
            page.block("## " + title);
            arguments(options);
        });
        return page.toString();
    }

    /** Describes a top-level command and its subcommands, and states once what they share. */
    private void family(CommandSpec top) {
        List<Command> family = flatten(top, "##").toList();
        List<Command> subcommands = family.subList(1, family.size());
        List<Argument> common = commonArguments(subcommands);

        command(family.getFirst(), List.of(), List.of(), "");
        List<String> commonSets = commonOptionSets(subcommands);
        if (!common.isEmpty()) {
            page.block("Several subcommands share these arguments:");
            arguments(common);
        }
        subcommands.forEach(child -> command(child, common, commonSets, top.qualifiedName()));
    }

    private void command(
            Command command, List<Argument> common, List<String> commonSets, String parent) {
        page.block(command.heading() + " " + command.spec().qualifiedName());
        String[] description = command.spec().usageMessage().description();
        // The table at the top has the whole description of a command that only groups others.
        if (!parent.isEmpty() || command.spec().subcommands().isEmpty() || description.length > 1) {
            page.block(Markdown.text(String.join(" ", description)));
        }

        List<Argument> listed = new ArrayList<>();
        List<String> accepted = new ArrayList<>();
        for (Argument argument : command.own()) {
            // Positional arguments must stay in their order, and the sentence precedes the table.
            if (common.contains(argument) && (listed.isEmpty() || !argument.isPositional())) {
                accepted.add(link(argument.syntax(), parent));
            } else {
                listed.add(argument);
            }
        }
        command.optionSets().stream()
                .filter(set -> !commonSets.contains(set))
                .forEach(accepted::add);
        if (!accepted.isEmpty()) {
            page.block("Accepts " + enumerate(accepted) + ".");
        }
        arguments(listed);
    }

    private Stream<Command> flatten(CommandSpec command, String heading) {
        List<Command> commands = new ArrayList<>(List.of(read(command, heading)));
        children(command).forEach(child -> flatten(child, heading + "#").forEach(commands::add));
        return commands.stream();
    }

    private Command read(CommandSpec command, String heading) {
        List<ArgSpec> own = new ArrayList<>(command.positionalParameters());
        own.sort(
                Comparator.comparingInt(
                        argument -> ((PositionalParamSpec) argument).index().min()));
        command.options().stream()
                .filter(option -> !option.inherited() && !option.hidden())
                .sorted(Comparator.comparing(OptionSpec::longestName))
                .forEach(own::add);

        List<String> optionSets = new ArrayList<>();
        for (OptionSet set : OPTION_SETS) {
            Predicate<ArgSpec> isInSet =
                    argument -> set.contains().test(command.userObject(), owner(argument));
            List<Argument> options = own.stream().filter(isInSet).map(Argument::of).toList();
            if (own.removeIf(isInSet)) {
                sharedOptions.putIfAbsent(set.title(), options);
                optionSets.add("the " + link(set.title(), set.title()));
            }
        }
        return new Command(command, heading, own.stream().map(Argument::of).toList(), optionSets);
    }

    private static Class<?> owner(ArgSpec argument) {
        return ((Member) argument.userObject()).getDeclaringClass();
    }

    /** Returns at most one argument of each syntax, because commands refer to them by it. */
    private static List<Argument> commonArguments(List<Command> commands) {
        List<Argument> all = commands.stream().flatMap(command -> command.own().stream()).toList();
        Map<String, Argument> bySyntax = new LinkedHashMap<>();
        all.stream()
                .filter(argument -> Collections.frequency(all, argument) >= COMMON_USES_MIN)
                .sorted(Comparator.comparingInt(argument -> -Collections.frequency(all, argument)))
                .forEach(argument -> bySyntax.putIfAbsent(argument.syntax(), argument));
        return bySyntax.values().stream()
                .sorted(
                        Comparator.comparing((Argument argument) -> !argument.isPositional())
                                .thenComparing(Argument::syntax))
                .toList();
    }

    /** States the option sets that at least two in three commands accept, and returns them. */
    private List<String> commonOptionSets(List<Command> commands) {
        List<Command> leaves =
                commands.stream()
                        .filter(command -> command.spec().subcommands().isEmpty())
                        .toList();
        List<String> common = new ArrayList<>();
        for (String set :
                leaves.stream().flatMap(leaf -> leaf.optionSets().stream()).distinct().toList()) {
            List<String> exceptions =
                    leaves.stream()
                            .filter(leaf -> !leaf.optionSets().contains(set))
                            .map(leaf -> Markdown.code(leaf.spec().name()))
                            .toList();
            if (leaves.size() > 1 && exceptions.size() * 3 <= leaves.size()) {
                String except = exceptions.isEmpty() ? "" : " except " + enumerate(exceptions);
                page.block("All subcommands" + except + " accept " + set + ".");
                common.add(set);
            }
        }
        return common;
    }

    private static String enumerate(List<String> items) {
        int last = items.size() - 1;
        return last == 0
                ? items.getFirst()
                : String.join(", ", items.subList(0, last)) + " and " + items.getLast();
    }

    private void arguments(List<Argument> arguments) {
        if (arguments.stream().allMatch(argument -> argument.required().isEmpty())) {
            page.table(
                    arguments.stream()
                            .map(row -> List.of(row.syntax(), row.description()))
                            .toList(),
                    "Argument",
                    "Description");
            return;
        }
        page.table(
                arguments.stream()
                        .map(row -> List.of(row.syntax(), row.required(), row.description()))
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
