package io.waystation.management.transfer;

import io.waystation.controller.KeyValues;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.state.Controller;
import io.waystation.management.state.KeyValueCache;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.site.SharedSettings;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Synchronizes users and settings between the two sites of a disaster-recovery link. Conflicts are
 * resolved per settings section, and the later change wins. Thread-safe.
 */
public final class SiteSettings implements SharedSettings {
    /**
     * The user name under which changes from the other site appear in the audit log and in the
     * configuration history.
     */
    public static final String AUTHOR = "DR link";

    /** The number of keys above which an audit record, which is abbreviated, states their count. */
    private static final int LISTED_KEYS_MAX = 40;

    private static final String DOCUMENT = "CONFIGURATION";
    private static final Pattern RETENTION = Pattern.compile("group\\.([^.]+)\\.retention\\w+");

    private final KeyValueCache store;
    private final Optional<DocumentPart> document;
    private final Consumer<Change> audit;
    private final InstantSource clock;

    /** The last export. The link polls, and an idle site must not read all its users each time. */
    private volatile Export exported = new Export(KeyValues.EMPTY, List.of());

    /** The inputs of each section's last merge that changed nothing. Guarded by this. */
    private final Map<SettingsSection, Merge> settled = new EnumMap<>(SettingsSection.class);

    private record Export(KeyValues of, List<SharedSettings.Section> sections) {}

    private record Merge(KeyValues own, long remoteVersion, boolean isPrimary) {}

    /**
     * Creates the service.
     *
     * @param controller the cluster's controller; empty on a standalone node
     * @param isLinked tests whether the link mirrors the named group
     */
    public SiteSettings(
            KeyValueCache store,
            Optional<Controller> controller,
            Predicate<String> isLinked,
            Consumer<Change> audit,
            InstantSource clock) {
        this.store = store;
        this.document =
                controller.map(cluster -> new DocumentPart(cluster, key -> follows(key, isLinked)));
        this.audit = audit;
        this.clock = clock;
    }

    private static boolean follows(String key, Predicate<String> isLinked) {
        Matcher retention = RETENTION.matcher(key);
        return retention.matches() ? isLinked.test(retention.group(1)) : key.startsWith("zone.");
    }

    @Override
    public List<SharedSettings.Section> export() {
        try {
            store.refresh();
            KeyValues shared = store.current();
            List<SharedSettings.Section> sections = new ArrayList<>(sections(shared));
            document.flatMap(DocumentPart::read)
                    .ifPresent(values -> sections.add(section(shared, DOCUMENT, values)));
            return sections;
        } catch (ManagementException e) {
            throw forLink(e);
        }
    }

    private List<SharedSettings.Section> sections(KeyValues shared) {
        Export last = exported;
        if (last.sections.isEmpty() || !last.of.equals(shared)) {
            last =
                    new Export(
                            shared,
                            Stream.of(SettingsSection.values())
                                    .map(
                                            each ->
                                                    section(
                                                            shared,
                                                            each.name(),
                                                            each.select(shared.values())))
                                    .toList());
            exported = last;
        }
        return last.sections;
    }

    private static SharedSettings.Section section(
            KeyValues shared, String name, Map<String, String> values) {
        return new SharedSettings.Section(name, SectionStamp.read(shared, name).version(), values);
    }

    @Override
    public synchronized void merge(List<SharedSettings.Section> remote, boolean isPrimary) {
        // A section that this site cannot adopt must not hold back the others, such as revocations.
        List<ManagementException> refusals = new ArrayList<>();
        for (SettingsSection section : SettingsSection.values()) {
            attempt(() -> mergeValues(section, find(remote, section.name()), isPrimary), refusals);
        }
        attempt(
                () ->
                        document.ifPresent(
                                part ->
                                        part.read()
                                                .ifPresent(
                                                        own ->
                                                                mergeDocument(
                                                                        part,
                                                                        own,
                                                                        find(remote, DOCUMENT),
                                                                        isPrimary))),
                refusals);
        if (!refusals.isEmpty()) {
            throw forLink(refusals.getFirst());
        }
    }

    /** Collects a refusal. A failure of the store is thrown, because it affects every section. */
    private static void attempt(Runnable merge, List<ManagementException> refusals) {
        try {
            merge.run();
        } catch (ManagementException e) {
            if (e.reason() == Reason.FAILED) {
                throw forLink(e);
            }
            refusals.add(e);
        }
    }

    /**
     * Returns the named section, or an empty one with version -1 if the other site did not send it.
     */
    private static SharedSettings.Section find(List<SharedSettings.Section> sections, String name) {
        return sections.stream()
                .filter(section -> section.name().equals(name))
                .findFirst()
                .orElse(new SharedSettings.Section(name, -1, Map.of()));
    }

    private void mergeValues(
            SettingsSection section, SharedSettings.Section remote, boolean isPrimary) {
        Set<String> adopted = new TreeSet<>();
        store.change(
                shared -> {
                    adopted.clear();
                    Merge merge = new Merge(shared, remote.version(), isPrimary);
                    if (merge.equals(settled.get(section))) {
                        return Map.of();
                    }
                    SectionStamp stored = SectionStamp.read(shared, remote.name());
                    SectionStamp own =
                            stored.advance(
                                    section.select(shared.values()),
                                    remote,
                                    isPrimary,
                                    clock.millis());
                    if (remote.version() <= own.version()) {
                        if (!own.equals(stored)) {
                            return own.toChange(remote.name());
                        }
                        settled.put(section, merge);
                        return Map.of();
                    }
                    Map<String, String> changes = section.changes(shared.values(), remote.values());
                    adopted.addAll(changes.keySet());
                    changes.putAll(
                            SectionStamp.of(remote.version(), section.select(remote.values()))
                                    .toChange(remote.name()));
                    return changes;
                });
        if (!adopted.isEmpty()) {
            String count = adopted.size() > LISTED_KEYS_MAX ? adopted.size() + " entries: " : "";
            audit.accept(new Change(remote.name(), "", count + String.join(", ", adopted)));
        }
    }

    private void mergeDocument(
            DocumentPart part,
            Map<String, String> values,
            SharedSettings.Section remote,
            boolean isPrimary) {
        SectionStamp stored = SectionStamp.read(store.current(), DOCUMENT);
        SectionStamp own = stored.advance(values, remote, isPrimary, clock.millis());
        if (remote.version() > own.version()) {
            part.replace(remote.values(), AUTHOR);
            store.change(
                    shared ->
                            SectionStamp.of(remote.version(), part.select(remote.values()))
                                    .toChange(DOCUMENT));
        } else if (!own.equals(stored)) {
            store.change(shared -> own.toChange(DOCUMENT));
        }
    }

    /** Returns the stamps with which the primary starts a pairing. */
    static Map<String, String> claims() {
        Map<String, String> stamps = new TreeMap<>(SectionStamp.CLAIM.toChange(DOCUMENT));
        for (SettingsSection section : SettingsSection.values()) {
            stamps.putAll(SectionStamp.CLAIM.toChange(section.name()));
        }
        return stamps;
    }

    static WaystationException forLink(ManagementException cause) {
        return new WaystationException(
                cause.reason() == Reason.FAILED ? Category.RETRY : Category.ERROR,
                String.valueOf(cause.getMessage()),
                cause);
    }
}
