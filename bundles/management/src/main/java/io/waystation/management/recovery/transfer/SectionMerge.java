package io.waystation.management.recovery.transfer;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.controller.conversion.DocumentParts;
import io.waystation.internal.site.SharedSettings.Section;
import io.waystation.management.core.merge.MergeRules;
import io.waystation.management.core.merge.VersionedItems;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * One attempt to record this site's changes to a section and to adopt the other site's. It starts
 * from one version of the key-value store and yields the updates to it. Not thread-safe.
 *
 * <p>A section has a single {@link SectionStamp} until the sites have met and one of them has the
 * values to start from. From then on it has {@link VersionedItems}.
 */
final class SectionMerge {
    /** The suffix of a section that is sent with the versions of its items. */
    private static final String BY_KEY = "/by-key";

    /** The key of the versions among the values of such a section. */
    private static final String VERSIONS = "";

    private final MirroredSection section;
    private final KeyValues shared;
    private final long nowMs;
    private final Map<String, String> before;

    private Map<String, String> documents;
    private SectionStamp stamp;
    private @Nullable VersionedItems items;

    SectionMerge(MirroredSection section, KeyValues shared, long nowMs) {
        this.section = section;
        this.shared = shared;
        this.nowMs = nowMs;
        documents = section.read(shared);
        before = documents;
        stamp = SectionStamp.read(shared, section.name());
        String versions = shared.values().get(versionsKey());
        if (versions != null) {
            items = VersionedItems.parse(versions, section.rules().items(documents));
            items.recordChanges(nowMs);
        }
    }

    /**
     * Adopts the other site's changes.
     *
     * @param remote all sections of the other site; empty while it is unreachable
     */
    void adopt(List<Section> remote, boolean isPrimary) {
        Optional<VersionedItems> theirs =
                find(remote, section.name() + BY_KEY).map(SectionMerge::decode);
        if (items == null) {
            Section whole =
                    find(remote, section.name())
                            .orElse(new Section(section.name(), SectionStamp.ABSENT, Map.of()));
            stamp = stamp.advance(inParts(), whole, isPrimary, nowMs);
            if (!remote.isEmpty() && (stamp.version() > 0 || theirs.isPresent())) {
                items = VersionedItems.start(stamp.version(), section.rules().items(documents));
            }
        }
        if (items != null && theirs.isPresent()) {
            merge(items, theirs.get(), isPrimary);
        }
    }

    private void merge(VersionedItems own, VersionedItems theirs, boolean isPrimary) {
        MergeRules rules = section.rules();
        Map<String, String> unmerged = own.items();
        // The other site may have changed the section while it still had only a stamp.
        boolean isReplaced = own.baseline() > 0 && theirs.baseline() > own.baseline();
        own.merge(theirs, rules, section::isMirrored);
        if (!own.items().equals(unmerged)) {
            Map<String, String> merged = section.select(rules.documents(own.items()));
            documents = isPrimary ? rules.repair(before, merged) : merged;
            if (isReplaced) {
                documents = LimitedAccess.keep(before, documents, rules);
            }
        }
    }

    private Map<String, String> inParts() {
        Map<String, String> parts = DocumentParts.split(section.mirrored(documents));
        parts.keySet().removeIf(LimitedAccess::isKey);
        return parts;
    }

    /** Returns the documents that have changed. An empty value is a removal. */
    Map<String, String> adopted() {
        return section.mirrored(
                new KeyValues(0, documents, List.of())
                        .changesSince(new KeyValues(0, before, List.of())));
    }

    /** Returns the updates that store the versions. */
    Map<String, String> versionUpdates() {
        Map<String, String> updates =
                new TreeMap<>((items == null ? stamp : SectionStamp.NONE).toChange(section.name()));
        if (items != null) {
            updates.put(versionsKey(), items.versions());
        }
        updates.entrySet()
                .removeIf(each ->
                        each.getValue().equals(shared.values().getOrDefault(each.getKey(), "")));
        return updates;
    }

    /** Returns what the other site gets. Store the {@link #versionUpdates} before sending it. */
    Section export() {
        if (items == null) {
            return new Section(section.name(), stamp.version(), inParts());
        }
        String versions = items.versions();
        Map<String, String> values = items.items();
        values.put(VERSIONS, versions);
        return new Section(
                section.name() + BY_KEY,
                ByteBuffer.wrap(VersionedItems.sha256(versions)).getLong(),
                values);
    }

    private static VersionedItems decode(Section exported) {
        Map<String, String> values = new TreeMap<>(exported.values());
        return VersionedItems.parse(
                Objects.requireNonNullElse(values.remove(VERSIONS), ""), values);
    }

    private static Optional<Section> find(List<Section> sections, String name) {
        return sections.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    private String versionsKey() {
        return DocumentType.KEY_VERSIONS.key() + section.name();
    }
}
