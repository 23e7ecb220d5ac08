package io.waystation.system.release;

import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Describes the commands, flags and settings keys of a release, one per line. */
final class CommandSyntax {

    private static final Pattern SETTING = Pattern.compile("(?m)^#?([a-z]+\\.[\\w.]+) =");

    private CommandSyntax() {}

    static Set<String> describe(Release release) throws IOException, ReflectiveOperationException {
        Set<String> lines = new TreeSet<>();
        try (URLClassLoader loader = release.classLoader("launcher")) {
            Object main =
                    loader.loadClass("io.waystation.launcher.Main").getConstructor().newInstance();
            describe(
                    "waystation",
                    loader.loadClass("picocli.CommandLine")
                            .getConstructor(Object.class)
                            .newInstance(main),
                    lines);
        }
        SETTING.matcher(Files.readString(release.tree().resolve("etc/waystation.properties")))
                .results()
                .forEach(key -> lines.add("setting " + key.group(1)));
        return lines;
    }

    private static void describe(String name, Object command, Set<String> lines)
            throws ReflectiveOperationException {
        Object spec = call(command, "getCommandSpec");
        for (Object option : (List<?>) call(spec, "options")) {
            for (String flag : (String[]) call(option, "names")) {
                describeArgument(name + " " + flag, option, lines);
            }
        }
        List<?> parameters = (List<?>) call(spec, "positionalParameters");
        for (int i = 0; i < parameters.size(); i++) {
            describeArgument(name + " <" + (i + 1) + ">", parameters.get(i), lines);
        }
        for (Map.Entry<?, ?> child : ((Map<?, ?>) call(command, "getSubcommands")).entrySet()) {
            describe(name + " " + child.getKey(), child.getValue(), lines);
        }
    }

    /**
     * Adds one line for each arity (number of values) that a command-line argument accepts, up to
     * two values. If a later release accepts more values, it only adds lines, so the comparison
     * treats the change as compatible.
     */
    private static void describeArgument(String name, Object argument, Set<String> lines)
            throws ReflectiveOperationException {
        Object arity = call(argument, "arity");
        for (int count = (int) call(arity, "min");
                count <= Math.min(2, (int) call(arity, "max"));
                count++) {
            lines.add(name + " VALUE".repeat(count));
        }
    }

    /**
     * Calls a picocli method by reflection, because picocli is loaded by the release's class
     * loader.
     */
    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }
}
