package io.waystation.runner;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The arguments of {@code tests/qualify}.
 *
 * @param names the suites, modules and classes to run
 * @param since the commit whose differences from the working tree select suites, or an empty string
 * @param flags the options that have no value
 */
record Options(
        List<String> names,
        String since,
        Set<String> flags,
        Map<String, String> properties,
        double cores) {

    static final String NO_BUILD = "--no-build";
    static final String AGAIN = "--again";
    static final String FAILED = "--failed";
    static final String REPORT = "--report";

    /** Precedes the properties of Maven's command line, as {@code Map.toString} writes them. */
    private static final String MAVEN = "--maven={";

    private static final Pattern NEXT_PROPERTY = Pattern.compile(", (?=[\\w.-]+=)");

    static Options parse(String... arguments) {
        List<String> names = new ArrayList<>();
        Set<String> flags = new TreeSet<>();
        Map<String, String> properties = new LinkedHashMap<>();
        double cores = parseCores("all");
        String since = "";
        for (Iterator<String> rest = List.of(arguments).iterator(); rest.hasNext(); ) {
            String argument = rest.next();
            if (List.of(NO_BUILD, AGAIN, FAILED, REPORT).contains(argument)) {
                flags.add(argument);
            } else if (argument.equals("--cores")) {
                cores = parseCores(rest.hasNext() ? rest.next() : "");
            } else if (argument.equals("--since")) {
                since = parseCommit(rest.hasNext() ? rest.next() : "");
            } else if (argument.matches("(?s)-D[^=]+.*")) {
                put(argument.substring(2), properties);
            } else if (argument.startsWith(MAVEN) && argument.endsWith("}")) {
                String list = argument.substring(MAVEN.length(), argument.length() - 1);
                NEXT_PROPERTY
                        .splitAsStream(list)
                        .filter(each -> !each.isEmpty())
                        .forEach(each -> put(each, properties));
            } else if (argument.startsWith("-")) {
                throw new RunnerException("Unknown option " + argument + "; see --help.");
            } else {
                names.add(argument);
            }
        }
        if (flags.stream().filter(flag -> !flag.equals(NO_BUILD)).count() > 1) {
            throw new RunnerException("--again, --failed and --report exclude each other.");
        }
        return new Options(names, since, flags, properties, cores);
    }

    private static void put(String property, Map<String, String> properties) {
        String[] pair = property.split("=", 2);
        properties.put(pair[0], pair.length == 2 ? pair[1] : "true");
    }

    private static String parseCommit(String text) {
        if (text.isEmpty() || text.startsWith("-")) {
            throw new RunnerException("--since needs a commit, such as main or HEAD~3.");
        }
        return text;
    }

    private static double parseCores(String text) {
        if (text.equals("all")) {
            return Runtime.getRuntime().availableProcessors();
        }
        if (!text.matches("\\d+(\\.\\d+)?")) {
            throw new RunnerException("--cores needs a number, such as 2 or 1.5.");
        }
        return Double.parseDouble(text);
    }

    boolean has(String flag) {
        return flags.contains(flag);
    }
}
