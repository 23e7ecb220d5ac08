package io.waystation.management.recovery.transfer;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.core.state.Controller;
import io.waystation.spi.GroupName;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The sections that this site shares with the other. Thread-safe; calls block. */
public final class MirroredSections {
    private final Optional<MirroredOptions> options;
    private final Supplier<SiteConfiguration> site;
    private final Predicate<SiteConfiguration> sharesBridges;

    /**
     * Lists the sections.
     *
     * @param controller the cluster's controller; empty on a standalone node, which has no options
     * @param sharesBridges whether the JMS bridges are among them in a pairing
     */
    public MirroredSections(
            Optional<Controller> controller,
            Supplier<SiteConfiguration> site,
            Predicate<SiteConfiguration> sharesBridges) {
        this.sharesBridges = sharesBridges;
        this.site = site;
        options =
                controller.map(cluster ->
                        new MirroredOptions(
                                cluster, group -> site.get().links(new GroupName(group))));
    }

    /**
     * Returns whether this site has the values that its pairing starts from, so that its own
     * changes last.
     */
    public static boolean haveStarted(KeyValues stored) {
        // Every release has this section, and adopts it after the users.
        return stored.values()
                        .containsKey(DocumentType.SECTION_STAMP.key() + SettingsSection.CONSOLE)
                || Stream.of(SettingsSection.values())
                        .map(section -> DocumentType.KEY_VERSIONS.key() + section)
                        .allMatch(stored.values()::containsKey);
    }

    /**
     * Removes this site's retention options of the linked groups. A standalone primary has no
     * options that would replace them.
     *
     * @throws io.waystation.management.ManagementException FAILED without a controller leader
     */
    public void clearRetentionOptions() {
        options.ifPresent(MirroredOptions::clearRetention);
    }

    List<MirroredSection> all() {
        List<MirroredSection> all = new ArrayList<>(List.of(SettingsSection.values()));
        options.ifPresent(all::add);
        if (sharesBridges.test(site.get())) {
            all.add(BridgeSection.INSTANCE);
        }
        return all;
    }

    /** Everything that the sections depend on. It is cheap to read and to compare. */
    record Inputs(
            KeyValues shared,
            Optional<Map<String, String>> options,
            List<String> linkedGroups,
            boolean sharesBridges) {}

    Inputs inputs(KeyValues shared) {
        return new Inputs(
                shared,
                options.map(section -> section.read(shared)),
                site.get().groups(),
                sharesBridges.test(site.get()));
    }

    /**
     * Returns a hash of each section by name. Two sites that have merged have the same hashes. They
     * depend on secrets, so show them to nobody.
     */
    public Map<String, String> digests(KeyValues shared) {
        Map<String, String> digests = new TreeMap<>();
        for (MirroredSection section : all()) {
            digests.put(
                    section.name(),
                    SectionStamp.digest(
                            section.mirrored(section.rules().items(section.read(shared)))));
        }
        return digests;
    }
}
