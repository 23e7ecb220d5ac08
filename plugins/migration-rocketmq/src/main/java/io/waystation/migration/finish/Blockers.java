package io.waystation.migration.finish;

import io.waystation.management.ManagementException.Reason;
import io.waystation.migration.finish.Ending.Blocker;
import io.waystation.migration.remote.Findings;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Collects what keeps a migration from ending. Each blocker has a name, by which the operator can
 * waive it alone. Not thread-safe.
 */
final class Blockers {
    /** The most blockers that a result lists, both of the waived and of the others. */
    static final int LISTED_MAX = 100;

    private static final int WAIVERS_MAX = 1_000;
    private static final int NAME_CHARS_MAX = 700;

    private final boolean isForced;
    private final Set<String> waivers;
    private final Map<String, Text> found = new LinkedHashMap<>();
    private final Set<Text> notes = new LinkedHashSet<>();

    /** Creates an empty result. {@code isForced} waives everything. Throws INVALID. */
    Blockers(boolean isForced, List<String> waivers) {
        if (waivers.size() > WAIVERS_MAX
                || waivers.stream().anyMatch(name -> name.length() > NAME_CHARS_MAX)) {
            throw Reason.INVALID
                    .because(
                            "MIGRATION_WAIVERS",
                            "Waive up to {0} blockers, whose names have up to {1} characters",
                            WAIVERS_MAX,
                            NAME_CHARS_MAX)
                    .at("waive");
        }
        this.isForced = isForced;
        this.waivers = new LinkedHashSet<>(waivers);
    }

    /** Adds a blocker, and returns whether it is waived. Its name is a kind and its subjects. */
    boolean add(String name, Text reason) {
        // A list of waivers is separated by commas.
        String listable = name.replaceAll("[,\\s]", "_");
        found.putIfAbsent(listable, reason);
        return isWaived(listable);
    }

    void note(Text text) {
        notes.add(text);
    }

    private boolean isWaived(String name) {
        return isForced || waivers.contains(name);
    }

    private List<Blocker> all(boolean waived) {
        return found.entrySet().stream()
                .filter(each -> isWaived(each.getKey()) == waived)
                .map(each -> new Blocker(each.getKey(), each.getValue(), waived))
                .toList();
    }

    List<Text> obstacles() {
        List<Blocker> open = all(false);
        List<Text> texts = new ArrayList<>();
        for (Blocker each : listed(open)) {
            texts.add(
                    Text.of(
                            "MIGRATION_BLOCKER",
                            "{0} (to accept this, waive {1})",
                            each.reason(),
                            each.name()));
        }
        countRest(open, texts);
        return texts;
    }

    private static List<Blocker> listed(List<Blocker> blockers) {
        return blockers.subList(0, Math.min(blockers.size(), LISTED_MAX));
    }

    private static void countRest(List<Blocker> blockers, List<Text> texts) {
        if (blockers.size() > LISTED_MAX) {
            texts.add(
                    Text.of(
                            "MIGRATION_MORE_BLOCKERS",
                            "Further blockers, which are not listed: {0}",
                            blockers.size() - LISTED_MAX));
        }
    }

    Ending result(boolean ended, long deadLetters) {
        List<Blocker> waived = all(true);
        List<Text> texts = new ArrayList<>();
        for (Blocker each : listed(waived)) {
            texts.add(Text.of("MIGRATION_WAIVED", "Waived {0}: {1}", each.name(), each.reason()));
        }
        countRest(waived, texts);
        List<String> unused = waivers.stream().filter(name -> !found.containsKey(name)).toList();
        if (!unused.isEmpty()) {
            texts.add(
                    Text.of(
                            "MIGRATION_WAIVERS_UNUSED",
                            "These waivers have no effect, because no blocker has their name: {0}",
                            Findings.brief(unused)));
        }
        texts.addAll(notes);
        List<Blocker> blockers = new ArrayList<>(listed(all(false)));
        blockers.addAll(listed(waived));
        blockers.sort(Comparator.comparing(Blocker::name));
        return new Ending(ended, deadLetters, texts, obstacles(), blockers);
    }
}
