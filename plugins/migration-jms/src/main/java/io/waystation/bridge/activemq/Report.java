package io.waystation.bridge.activemq;

import io.waystation.bridge.activemq.Assessment.Item;
import io.waystation.bridge.activemq.Assessment.Result;
import io.waystation.spi.text.Text;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the items of an {@link Assessment}. Not thread-safe. */
final class Report {
    private final Set<Item> items = new LinkedHashSet<>();
    private final Set<Text> risks = new LinkedHashSet<>();

    void takenOver(Place place, Text detail) {
        add(place, Result.TAKEN_OVER, detail);
    }

    void different(Place place, Text detail) {
        add(place, Result.DIFFERENT, detail);
    }

    /** Reports an element as taken over, or as different in each of the given ways. */
    void translated(Place place, Text outcome, List<Text> differences) {
        if (differences.isEmpty()) {
            takenOver(place, outcome);
        }
        differences.forEach(each -> different(place, each));
    }

    /**
     * Reports a difference by which clients gain access, and which needs the operator's consent.
     */
    void wider(Place place, Text detail) {
        different(place, detail);
        risks.add(detail);
    }

    void unsupported(Place place, Text detail) {
        add(place, Result.UNSUPPORTED, detail);
    }

    /** Reports an element with everything in it. */
    void unsupported(Element element, Text detail) {
        element.dismiss();
        unsupported(element.place(), detail);
    }

    private void add(Place place, Result result, Text detail) {
        items.add(new Item(place.file(), place.line(), place.label(), result, detail));
    }

    List<Item> items(String firstFile) {
        return items.stream()
                .sorted(
                        Comparator.comparing((Item item) -> !item.file().equals(firstFile))
                                .thenComparing(Item::file)
                                .thenComparingInt(Item::line))
                .toList();
    }

    List<Text> risks() {
        return List.copyOf(risks);
    }
}
