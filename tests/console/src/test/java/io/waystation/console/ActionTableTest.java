package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.Action;
import io.waystation.management.Role;
import io.waystation.system.server.Locations;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that a browser test covers every console action, and that {@code actions.md} lists these
 * tests.
 */
final class ActionTableTest {
    private static final Path DOCUMENT = Locations.root().resolve("tests/console/actions.md");

    private static final Path TEXTS =
            Locations.root().resolve("webapp/src/main/resources/io/waystation/webapp/texts");

    private static final String HEADER =
            """
            | view | action | least role | previewed | test |
            |---|---|---|---|---|
            """;

    private static final String CHECK = "AuditRecords.check(";

    /** The source of a method that runs after, or instead of, each test of its class. */
    private static final Pattern SHARED_METHOD =
            Pattern.compile("(?ms)^ {4}(?:@AfterEach|public static void main).*?^ {4}}");

    private static final Pattern TEST_OF_ACTIONS =
            Pattern.compile("(?ms)^ {4}@CarriesOut.*?void (\\w+)\\(.*?^ {4}}");

    private static final Pattern TITLE = Pattern.compile("super\\(\"(\\S+)\"\\)");
    private static final Pattern ACTION = Pattern.compile("\\b[A-Z]\\w+\\.([A-Z_]+)\\b");
    private static final Pattern DECLARATION =
            Pattern.compile(
                    "Action\\.of\\(\\s*\"(\\w+)\",\\s*Role\\.(\\w+)\\)(?:\\s*\\.previewedBy\\(Role\\.(\\w+))?");
    private static final Map<String, Action> ACTIONS = declaredActions();

    /** An action that a view offers. */
    private record ViewAction(String view, Action action) implements Comparable<ViewAction> {
        @Override
        public int compareTo(ViewAction other) {
            return Comparator.comparing(ViewAction::view)
                    .thenComparing(offer -> offer.action().name())
                    .compare(this, other);
        }
    }

    @Test
    void everyConsoleActionHasABrowserTest() throws Exception {
        Set<ViewAction> carriedOut = tests().keySet();
        Map<String, Set<ViewAction>> views = views();
        assertEquals(
                List.of(),
                views.values().stream()
                        .flatMap(Set::stream)
                        .filter(offer -> !carriedOut.contains(offer))
                        .toList(),
                "take it out of the view, or write a test that does it");
        Set<Action> known = new HashSet<>();
        carriedOut.forEach(offer -> known.add(offer.action()));
        assertEquals(Set.copyOf(ACTIONS.values()), known, "every action is in some view");
        carriedOut.forEach(offer -> assertTrue(views.containsKey(offer.view()), offer::toString));
    }

    /** Every click is a double-click, and the audit log shows whether it has acted once. */
    @Test
    void everyTestOfAnActionChecksThatItRanOnce() throws Exception {
        Path sources =
                Locations.root().resolve("tests/console/src/test/java/io/waystation/console");
        List<String> unchecked = new ArrayList<>();
        for (Class<?> type : testClasses()) {
            String code = Files.readString(sources.resolve(type.getSimpleName() + ".java"));
            if (SHARED_METHOD
                    .matcher(code)
                    .results()
                    .noneMatch(each -> each.group().contains(CHECK))) {
                TEST_OF_ACTIONS
                        .matcher(code)
                        .results()
                        .filter(test -> !test.group().contains(CHECK))
                        .forEach(test -> unchecked.add(type.getSimpleName() + "." + test.group(1)));
            }
        }
        assertEquals(List.of(), unchecked);
    }

    /**
     * Checks the table of tested actions in {@code actions.md}. With {@code -Dtable.write=true},
     * this test rewrites the table instead.
     */
    @Test
    void theDocumentEndsWithTheTable() throws Exception {
        String document = Files.readString(DOCUMENT);
        String expected =
                document.substring(0, document.indexOf(HEADER))
                        + HEADER
                        + tests().entrySet().stream()
                                .map(each -> row(each.getKey(), each.getValue()))
                                .collect(Collectors.joining());
        if (Boolean.getBoolean("table.write")) {
            Files.writeString(DOCUMENT, expected);
        } else {
            assertEquals(expected, document, "-Dtable.write=true writes it");
        }
    }

    private static String row(ViewAction offer, Set<String> tests) {
        Action action = offer.action();
        return "| %s | %s | %s | %s | %s |\n"
                .formatted(
                        offer.view(),
                        words(action),
                        words(action.least()),
                        action.leastToPreview().isPresent() ? "yes" : "no",
                        String.join(", ", tests));
    }

    private static String words(Object name) {
        return name.toString().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    /**
     * Returns the test names for each view and action, according to their {@link CarriesOut}
     * annotations.
     */
    private static Map<ViewAction, Set<String>> tests() throws Exception {
        Map<ViewAction, Set<String>> tests = new TreeMap<>();
        for (Class<?> type : testClasses()) {
            for (Method test : type.getDeclaredMethods()) {
                String name = "`" + type.getSimpleName() + "." + test.getName() + "`";
                Stream.of(test.getAnnotationsByType(CarriesOut.class))
                        .flatMap(ActionTableTest::offers)
                        .forEach(offer ->
                                tests.computeIfAbsent(offer, none -> new TreeSet<>()).add(name));
            }
        }
        return tests;
    }

    private static Stream<ViewAction> offers(CarriesOut done) {
        return Stream.of(done.value())
                .map(action ->
                        new ViewAction(
                                done.view(), Objects.requireNonNull(ACTIONS.get(action), action)));
    }

    private static List<Class<?>> testClasses()
            throws IOException, URISyntaxException, ClassNotFoundException {
        String self = ActionTableTest.class.getSimpleName() + ".class";
        Path directory =
                Path.of(Objects.requireNonNull(ActionTableTest.class.getResource(self)).toURI())
                        .getParent();
        List<Class<?>> types = new ArrayList<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                String name = file.getFileName().toString();
                if (name.endsWith("Test.class")) {
                    String type = name.substring(0, name.length() - ".class".length());
                    types.add(Class.forName(ActionTableTest.class.getPackageName() + "." + type));
                }
            }
        }
        return types;
    }

    /** Returns the actions that each view's source code references, by view title. */
    private static Map<String, Set<ViewAction>> views() throws IOException {
        Properties texts = new Properties();
        try (Stream<Path> bundles = Files.list(TEXTS)) {
            for (Path bundle :
                    bundles.filter(file -> !file.toString().contains("_zh_CN")).toList()) {
                texts.load(new StringReader(Files.readString(bundle)));
            }
        }
        Map<String, Set<ViewAction>> views = new TreeMap<>();
        try (Stream<Path> files =
                sources("webapp").filter(file -> file.toString().contains("/ui/"))) {
            for (Path file : (Iterable<Path>) files::iterator) {
                String code = Files.readString(file);
                Matcher title = TITLE.matcher(code);
                if (title.find()) {
                    String view = texts.getProperty(title.group(1));
                    views.put(view, offers(view, code));
                }
            }
        }
        return views;
    }

    /** Returns the source files of a module and of the optional plugins. */
    private static Stream<Path> sources(String module) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String each : List.of(module, "plugins/migration-rocketmq", "plugins/migration-jms")) {
            try (Stream<Path> files =
                    Files.walk(Locations.root().resolve(each + "/src/main/java"))) {
                files.filter(Files::isRegularFile).forEach(found::add);
            }
        }
        return found.stream();
    }

    private static Set<ViewAction> offers(String view, String code) {
        return ACTION.matcher(code)
                .results()
                .map(constant -> ACTIONS.get(constant.group(1)))
                .filter(Objects::nonNull)
                .map(action -> new ViewAction(view, action))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /**
     * Returns the actions that management and the optional plugins declare, by name. It parses the
     * source files, because the declaring classes cannot be loaded outside a node.
     */
    private static Map<String, Action> declaredActions() {
        Map<String, Action> actions = new TreeMap<>();
        try (Stream<Path> files = sources("bundles/management")) {
            for (Path file : files.toList()) {
                Matcher found = DECLARATION.matcher(Files.readString(file));
                while (found.find()) {
                    Action action = Action.of(found.group(1), Role.valueOf(found.group(2)));
                    actions.put(
                            action.name(),
                            found.group(3) == null
                                    ? action
                                    : action.previewedBy(Role.valueOf(found.group(3))));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return actions;
    }
}
