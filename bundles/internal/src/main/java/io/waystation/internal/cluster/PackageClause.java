package io.waystation.internal.cluster;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One package in a bundle's {@code Import-Package} or {@code Export-Package} header.
 *
 * @param version the version of an export, or the version range of an import
 */
public record PackageClause(String name, String version, boolean isOptional) {
    private static final Pattern CLAUSE = Pattern.compile("(?:\"[^\"]*+\"|[^,])++");
    private static final Pattern PART = Pattern.compile("(?:\"[^\"]*+\"|[^;])++");
    private static final Pattern RANGE = Pattern.compile("([\\[(])([^,]*),([^,]*)([])])");

    /** Returns the packages of a header, which may be absent. */
    public static List<PackageClause> parse(@Nullable String header) {
        return header == null
                ? List.of()
                : split(CLAUSE, header).stream().flatMap(each -> clause(each).stream()).toList();
    }

    private static List<PackageClause> clause(String text) {
        List<String> names = new ArrayList<>();
        String version = "0";
        boolean isOptional = false;
        for (String part : split(PART, text.replaceAll("\\s", ""))) {
            String[] pair = part.replace("\"", "").split("=", 2);
            if (pair.length == 1) {
                names.add(pair[0]);
            } else if (pair[0].equals("version")) {
                version = pair[1];
            } else if (pair[0].equals("resolution:")) {
                isOptional = pair[1].equals("optional");
            }
        }
        List<PackageClause> all = new ArrayList<>();
        for (String name : names) {
            all.add(new PackageClause(name, version, isOptional));
        }
        return all;
    }

    private static List<String> split(Pattern part, String text) {
        return part.matcher(text).results().map(MatchResult::group).toList();
    }

    /** Returns whether an export's version is in this import's range, without its qualifier. */
    boolean accepts(PackageClause export) {
        try {
            Matcher range = RANGE.matcher(version);
            if (!range.matches()) {
                return compare(export.version, version) >= 0;
            }
            int floor = compare(export.version, range.group(2));
            int ceiling = compare(export.version, range.group(3));
            return (range.group(1).equals("[") ? floor >= 0 : floor > 0)
                    && (range.group(4).equals("]") ? ceiling <= 0 : ceiling < 0);
        } catch (NumberFormatException malformed) {
            return false;
        }
    }

    private static int compare(String one, String other) {
        return Arrays.compare(numbers(one), numbers(other));
    }

    private static int[] numbers(String version) {
        return Arrays.copyOf(
                Arrays.stream(version.split("\\.", -1))
                        .limit(3)
                        .mapToInt(Integer::parseInt)
                        .toArray(),
                3);
    }
}
