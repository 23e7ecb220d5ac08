package io.waystation.management.recovery.transfer;

import io.waystation.internal.site.SharedSettings;
import io.waystation.management.Change;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Synchronizes users and settings between the two sites of a disaster-recovery link, as
 * docs/design/sites.md#merging-users-and-settings describes. Thread-safe; blocks.
 */
public final class SiteSettings implements SharedSettings {
    /**
     * The user name under which changes from the other site appear in the audit log and in the
     * configuration history.
     */
    public static final String AUTHOR = "DR link";

    /** The number of keys above which an audit record, which is abbreviated, states their count. */
    private static final int LISTED_KEYS_MAX = 40;

    /** An empty section without which a site of release 1.2.0 does not merge by key. */
    private static final Section MERGES_BY_KEY = new Section("MERGES_BY_KEY", 0, Map.of());

    private final KeyValueCache store;
    private final MirroredSections sections;
    private final Consumer<Change> audit;
    private final InstantSource clock;

    /** The last export. The link polls, and an idle site must not read all its users each time. */
    private @Nullable Export exported;

    /** The inputs of the last merge that succeeded. */
    private @Nullable Merge merged;

    private record Export(MirroredSections.Inputs of, List<Section> sections) {}

    private record Merge(MirroredSections.Inputs own, List<Section> remote, boolean isPrimary) {}

    public SiteSettings(
            KeyValueCache store,
            MirroredSections sections,
            Consumer<Change> audit,
            InstantSource clock) {
        this.store = store;
        this.sections = sections;
        this.audit = audit;
        this.clock = clock;
    }

    @Override
    public synchronized List<Section> export() {
        try {
            MirroredSections.Inputs state = state();
            if (exported == null || !exported.of.equals(state)) {
                List<Section> all = new ArrayList<>();
                sections.all().forEach(section -> all.add(update(section, _ -> {}).export()));
                all.add(MERGES_BY_KEY);
                exported = new Export(state, List.copyOf(all));
            }
            return exported.sections;
        } catch (ManagementException e) {
            throw forLink(e);
        }
    }

    @Override
    public synchronized void merge(List<Section> remote, boolean isPrimary) {
        try {
            Merge inputs = new Merge(state(), remote, isPrimary);
            if (!inputs.equals(merged)) {
                updateAll(merge -> merge.adopt(remote, isPrimary));
                merged = inputs;
            }
        } catch (ManagementException e) {
            throw forLink(e);
        }
    }

    private MirroredSections.Inputs state() {
        store.refresh();
        return sections.inputs(store.current());
    }

    private void updateAll(Consumer<SectionMerge> step) {
        // A section that this site cannot adopt must not hold back the others, such as revocations.
        List<ManagementException> refusals = new ArrayList<>();
        for (MirroredSection section : sections.all()) {
            try {
                audit(section, update(section, step).adopted().keySet());
            } catch (ManagementException e) {
                if (e.reason() == Reason.FAILED) {
                    throw e;
                }
                refusals.add(e);
            }
        }
        if (!refusals.isEmpty()) {
            throw refusals.getFirst();
        }
    }

    /** Runs a step on a section's latest state, and returns the attempt whose result was stored. */
    private SectionMerge update(MirroredSection section, Consumer<SectionMerge> step) {
        SectionMerge[] last = new SectionMerge[1];
        store.change(shared -> {
            SectionMerge merge = new SectionMerge(section, shared, clock.millis());
            step.accept(merge);
            last[0] = merge;
            Map<String, String> updates = merge.versionUpdates();
            updates.putAll(section.write(merge.adopted()));
            return updates;
        });
        return last[0];
    }

    private void audit(MirroredSection section, Set<String> adopted) {
        if (!adopted.isEmpty()) {
            String count = adopted.size() > LISTED_KEYS_MAX ? adopted.size() + " entries: " : "";
            audit.accept(new Change(section.name(), "", count + String.join(", ", adopted)));
        }
    }

    /** Returns the stamps with which the primary starts a pairing. */
    Map<String, String> claims() {
        Map<String, String> stamps = new TreeMap<>();
        sections.all()
                .forEach(section -> stamps.putAll(SectionStamp.CLAIM.toChange(section.name())));
        return stamps;
    }

    static WaystationException forLink(ManagementException cause) {
        return new WaystationException(
                cause.reason() == Reason.FAILED ? Category.RETRY : Category.ERROR,
                Text.of(cause),
                cause);
    }
}
