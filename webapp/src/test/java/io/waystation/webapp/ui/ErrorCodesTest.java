package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.management.Rejection;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks every code in the server's sources against its arguments and its Chinese text. */
final class ErrorCodesTest {
    private static final String LITERAL = "\"(?:[^\"\\\\]++|\\\\.)*+\"";
    private static final Pattern DECLARATION =
            Pattern.compile(
                    "\\.(?:because|(?<=\\bText\\.|CodedMessage\\.)of)\\(\\s*\"(\\w+)\",\\s*("
                            + LITERAL
                            + ")?");
    private static final Pattern SHARED_USE =
            Pattern.compile("Rejection\\.(\\w+)\\s*\\.(?:exception|text)\\((?=(\\))?)");
    private static final Pattern UNCODED =
            Pattern.compile(
                    "new ManagementException\\(\\s*[\\w.()]+,\\s*\\(?(?:\\w+ \\+ )?\"[^\"]*[a-z:]");
    private static final Pattern TOKEN = Pattern.compile(LITERAL + "|'\\\\?.'|[(),]");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{(\\d)}");
    private static final Properties CHINESE = Texts.load("errors_zh_CN");

    private record Message(String code, String english, int arguments) {}

    private static final List<Message> declarations = new ArrayList<>();
    private static final List<Message> sharedUses = new ArrayList<>();
    private static final List<String> uncoded = new ArrayList<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (Rejection shared : Rejection.values()) {
            String english = shared.text().toString();
            declarations.add(new Message(shared.name(), english, placeholders(english).size()));
        }
        for (String parent : List.of("../bundles", "../plugins")) {
            try (Stream<Path> modules = Files.list(Path.of(parent))) {
                for (Path module : modules.toList()) {
                    read(module.resolve("src/main/java"));
                }
            }
        }
        read(Path.of("src/main/java"));
    }

    @Test
    void noErrorIsWrittenWithoutACode() {
        assertEquals(List.of(), uncoded);
    }

    @Test
    void everyCodeIsDeclaredOnce() {
        Set<String> seen = new HashSet<>();
        assertAll(declarations, each -> seen.add(each.code()));
    }

    @Test
    void everyTemplateIsALiteralThatUsesExactlyItsArguments() {
        assertAll(declarations, each -> fits(each.english(), each));
        assertAll(sharedUses, each -> fits(each.english(), each));
    }

    @Test
    void everyCodeHasAChineseTextWithTheSameArguments() {
        assertAll(declarations, each -> fits(CHINESE.getProperty(each.code()), each));
    }

    @Test
    void everyChineseTextHasACode() {
        Set<String> unused = new TreeSet<>(CHINESE.stringPropertyNames());
        declarations.forEach(each -> unused.remove(each.code()));
        assertEquals(Set.of(), unused);
    }

    private static void assertAll(List<Message> messages, Predicate<Message> rule) {
        assertEquals(List.of(), messages.stream().filter(rule.negate()).toList());
    }

    private static boolean fits(String template, Message message) {
        return template != null
                && placeholders(template)
                        .equals(IntStream.range(0, message.arguments()).boxed().toList());
    }

    private static List<Integer> placeholders(String template) {
        return PLACEHOLDER
                .matcher(template)
                .results()
                .map(at -> Integer.valueOf(at.group(1)))
                .distinct()
                .sorted()
                .toList();
    }

    private static void read(Path sources) throws IOException {
        if (Files.isDirectory(sources)) {
            try (Stream<Path> files = Files.walk(sources)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    scan(Files.readString(file).replaceAll("\"\\s+\\+ \"", ""));
                }
            }
        }
    }

    private static void scan(String source) {
        UNCODED.matcher(source).results().forEach(found -> uncoded.add(found.group()));
        for (Matcher at = DECLARATION.matcher(source); at.find(); ) {
            declarations.add(new Message(at.group(1), at.group(2), commas(source, at.end())));
        }
        for (Matcher at = SHARED_USE.matcher(source); at.find(); ) {
            String english = Rejection.valueOf(at.group(1)).text().toString();
            int arguments = at.group(2) == null ? commas(source, at.end()) + 1 : 0;
            sharedUses.add(new Message(at.group(1), english, arguments));
        }
    }

    /** Counts the commas from a position in an argument list to the end of that list. */
    private static int commas(String source, int from) {
        Matcher token = TOKEN.matcher(source).region(from, source.length());
        int commas = 0;
        for (int depth = 0; depth >= 0 && token.find(); ) {
            switch (token.group()) {
                case "(" -> depth++;
                case ")" -> depth--;
                case "," -> commas += depth == 0 ? 1 : 0;
                default -> {}
            }
        }
        return commas;
    }
}
