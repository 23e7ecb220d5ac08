package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.monitoring.prometheus.Monitoring;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

final class AlarmCatalogTest {
    private static final Path ROOT = Path.of("../..");

    @Test
    void everyDeclarationIsCompleteInBothLanguages() {
        for (AlarmType type : AlarmCatalog.all()) {
            Alarm alarm = Alarm.from(new Alarm.Cause(type.name(), "g1@n1"), 1, 0, "");
            Stream.of(
                            type.severity().name(),
                            type.scope().name(),
                            type.condition(),
                            type.manual(),
                            type.en().title(),
                            type.en().message(),
                            type.zh().message(),
                            type.en().remedy(),
                            type.zh().title(),
                            type.zh().remedy())
                    .forEach(text -> assertFalse(text.isEmpty(), type.name()));
            assertTrue(
                    type.scope() != AlarmType.Scope.QUEUE || type.concernsApplications(),
                    type.name());
            assertEquals(
                    matches("\\{(\\w+)", type.en().message()),
                    matches("\\{(\\w+)", type.zh().message()));
            String templates = type.en().message() + type.page() + type.command();
            assertFalse(alarm.fill(templates, text -> text).contains("{"), type.name());
        }
    }

    @Test
    void sentencesRoundSizesAndDurations() {
        assertEquals("1.5 MiB", sentence("{bytes}", 3 << 19));
        assertEquals("2.5 s", sentence("{millis}", 2_500));
        assertEquals("10 s", sentence("{seconds}", 10));
        assertEquals("3 d", sentence("{seconds}", 3 * 86_400 + 59));
        Alarm delay = Alarm.from(new Alarm.Cause("TOPIC_DELAY", "billing@orders"), 7_530, 0, "");
        assertEquals(
                "Consumer group billing@orders is 2 h 5 min behind", delay.message(Locale.ENGLISH));
        assertEquals("消费组 billing@orders 的消费延迟为 2 小时 5 分钟", delay.message(Locale.CHINESE));
    }

    private static String sentence(String template, long value) {
        return Alarm.from(new Alarm.Cause("NO_NAME_SERVER", ""), value, 0, "")
                .fill(template, text -> text);
    }

    /** Finds a name where it is a literal argument, or a constant of a class that raises alarms. */
    @Test
    void theCodeAndTheCatalogNameTheSameAlarms() throws IOException {
        Set<String> used = new TreeSet<>();
        Set<String> literals = new TreeSet<>();
        for (Path file : sources()) {
            String code = Files.readString(file);
            if (code.contains("Alarm")) {
                literals.addAll(matches("\"([A-Z_]+)\"", code));
                used.addAll(
                        matches(
                                "(?:(?:[Aa]larm|Cause|raise|alarm\\.is)\\(|ALARM"
                                        + " =)\\s*\"([A-Z_]+)\"",
                                code));
            }
        }

        assertEquals(
                List.of(), used.stream().filter(name -> !AlarmCatalog.declares(name)).toList());
        assertEquals(
                List.of(),
                AlarmCatalog.all().stream()
                        .map(AlarmType::name)
                        .filter(name -> !literals.contains(name))
                        .toList());
    }

    @Test
    void everyRemedyIsAPageOrButtonOfTheConsole() throws IOException {
        Set<String> known = new TreeSet<>();
        for (Path file : sources()) {
            if (file.startsWith(ROOT.resolve("webapp")) || file.getParent().endsWith("ui")) {
                known.addAll(
                        matches(
                                "(?:@Route\\(value =|String [A-Z_]+ =|case) \"(.*?)\"",
                                Files.readString(file)));
            }
        }

        for (AlarmType type : AlarmCatalog.all()) {
            assertTrue(known.contains(type.button() + type.page().split("\\?", 2)[0]), type.name());
        }
    }

    @Test
    void thePrometheusRulesExceptOnlyAlarmsOfTheirSeverity() throws IOException {
        String rules = Files.readString(ROOT.resolve("appliance-config/monitoring/alerts.yml"));
        List<MatchResult> selectors =
                Pattern.compile("severity=~?\"(.+?)\", name!~\"(.+?)\"")
                        .matcher(rules)
                        .results()
                        .toList();

        assertEquals(
                List.of("critical", "error|warning"),
                selectors.stream().map(each -> each.group(1)).toList());
        for (MatchResult selector : selectors) {
            for (String name : matches("(\\w+)", selector.group(2))) {
                assertTrue(AlarmCatalog.declares(name), name);
                assertTrue(
                        AlarmCatalog.named(name).severity().label().matches(selector.group(1)),
                        name);
            }
        }
    }

    @Test
    void metricsTellASplitBrainFromLagAndKeepTheReleasedKinds() {
        List<Alarm> alarms =
                Stream.of("DR_SPLIT_BRAIN", "DR_LAG", "OF_A_LATER_RELEASE")
                        .map(name ->
                                Alarm.raisedBy("g1@n1", new ReplicaAlarm(name, "b", 0, "Text"), 0))
                        .toList();
        Monitoring monitoring = new Monitoring("n1", () -> true, List::of, InstantSource.system());
        monitoring.update(new Monitoring.Sample(0, List.of(), Map.of(), Map.of(), 0, alarms));
        String metrics = monitoring.scrape();
        monitoring.close();

        assertEquals(
                Set.of(
                        "alarms{kind=REPLICA} 3",
                        "alarm_occurrences{name=DR_SPLIT_BRAIN,severity=critical} 1",
                        "alarm_occurrences{name=DR_LAG,severity=warning} 1",
                        "alarm_occurrences{name=OF_A_LATER_RELEASE,severity=error} 1"),
                matches("waystation_(alarm\\S+ [1-9])", metrics.replace("\"", "")));
        assertEquals(33, matches("waystation_alarms\\{kind=(\\S+)", metrics).size());
    }

    @Test
    void findsTheGroupOfAReplicaWhoseNodeReportsForIt() {
        Alarm alarm = Alarm.raisedBy("n1", new ReplicaAlarm("DR_NO_PRIMARY", "g1 b", 0, "Text"), 0);

        assertEquals("g1 on n1", alarm.fill("{group} on {node}", text -> text));
        assertEquals(
                "Broker group g1 refuses sends, because site b reaches no site that accepts them",
                alarm.message(Locale.ENGLISH));
    }

    @Test
    void aSentenceIsTheSameIfANodeReportsForItsReplica() {
        Alarm own = Alarm.raisedBy("g1@n1", new ReplicaAlarm("REPLICA_DAMAGED", "n1", 0, "A"), 0);
        Alarm relayed =
                Alarm.raisedBy("n1", new ReplicaAlarm("REPLICA_DAMAGED", "g1 n1", 0, "A"), 0);

        assertEquals(own.message(Locale.ENGLISH), relayed.message(Locale.ENGLISH));
    }

    private static List<Path> sources() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (String directory : List.of("bundles", "plugins", "webapp/src")) {
            try (Stream<Path> files = Files.walk(ROOT.resolve(directory))) {
                files.filter(file -> file.toString().matches(".*/main/java/io/.*\\.java"))
                        .forEach(sources::add);
            }
        }
        return sources;
    }

    private static Set<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(match -> match.group(1))
                .collect(Collectors.toSet());
    }
}
