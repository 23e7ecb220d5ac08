package io.waystation.system.release;

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the command lines and settings in a release's manual, and parses them with any release. */
final class ManualExamples {
    static final Path COMMANDS = Released.LATEST.recorded().resolve("manual-commands.txt");
    static final Path SETTINGS = Released.LATEST.recorded().resolve("manual-settings.txt");

    /** A command ends with its line or code span, or where the shell takes over. */
    private static final Pattern COMMAND =
            Pattern.compile(
                    "(?m)(?<=^|[`( ])waystation( +(\"[^\"\n]*\"|'[^'\n]*'|[^\\s`|<>#&;)]+))+");

    private static final Pattern SETTING =
            Pattern.compile("(?m)(?:^ *|`)([a-z]+\\.[\\w.]+) ?= ?([^`#\n]+)");
    private static final Pattern WORD = Pattern.compile("(\"[^\"]*\"|'[^']*'|\\S)+");
    private static final Pattern NOT_MANUAL = Pattern.compile("design/.*|decisions/.*|.*/cli.md");

    private ManualExamples() {}

    /** Returns the command lines of a manual that its release accepts, which leaves out prose. */
    static Set<String> commands(Path docs, Release release) throws Exception {
        Set<String> commands = new TreeSet<>();
        COMMAND.matcher(read(docs))
                .results()
                .forEach(found -> commands.add(found.group().replaceAll(" +", " ")));
        commands.removeAll(refusals(commands, release).keySet());
        return commands;
    }

    /** Returns the lines {@code key = value} of a manual whose key is a setting of its release. */
    static Set<String> settings(Path docs, Release release) throws Exception {
        Set<String> syntax = CommandSyntax.describe(release);
        Set<String> settings = new TreeSet<>();
        SETTING.matcher(read(docs))
                .results()
                .filter(found -> syntax.contains("setting " + found.group(1)))
                .forEach(found -> settings.add(found.group(1) + " = " + found.group(2).strip()));
        return settings;
    }

    /** Parses command lines without running them, and returns the error of each invalid one. */
    static Map<String, String> refusals(Collection<String> commands, Release release)
            throws IOException, ReflectiveOperationException {
        Map<String, String> refusals = new TreeMap<>();
        try (URLClassLoader loader = release.classLoader("launcher")) {
            Class<?> main = loader.loadClass("io.waystation.launcher.Main");
            Method translate =
                    loader.loadClass("io.waystation.launcher.cli.Verbs")
                            .getMethod("translate", Class.class, String[].class);
            Class<?> picocli = loader.loadClass("picocli.CommandLine");
            Object parser =
                    picocli.getConstructor(Object.class)
                            .newInstance(main.getConstructor().newInstance());
            picocli.getMethod("setCaseInsensitiveEnumValuesAllowed", boolean.class)
                    .invoke(parser, true);
            Method parse = picocli.getMethod("parseArgs", String[].class);
            for (String command : commands) {
                try {
                    parse.invoke(parser, translate.invoke(null, main, arguments(command)));
                } catch (InvocationTargetException e) {
                    refusals.put(command, String.valueOf(e.getCause()));
                }
            }
        }
        return refusals;
    }

    private static String[] arguments(String command) {
        return WORD.matcher(command)
                .results()
                .skip(1)
                .map(word -> word.group().replaceAll("[\"']", ""))
                .toArray(String[]::new);
    }

    private static String read(Path docs) throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(docs)) {
            for (Path file : files.filter(each -> each.toString().endsWith(".md")).toList()) {
                if (!NOT_MANUAL.matcher(docs.relativize(file).toString()).matches()) {
                    text.append(Files.readString(file).replace("\\\n", " ")).append('\n');
                }
            }
        }
        return text.toString();
    }
}
