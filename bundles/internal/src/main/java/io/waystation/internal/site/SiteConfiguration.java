package io.waystation.internal.site;

import io.waystation.internal.cluster.UpgradeChoice;
import io.waystation.internal.settings.catalog.SettingsCatalog;
import io.waystation.spi.Check;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.cluster.ClusterFeatures;
import io.waystation.spi.cluster.FeatureLevel;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.SettingText;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The disaster-recovery configuration of one site, or of the witness. All nodes of a site share it,
 * and it changes at run time through {@link SiteConfigurations}. Immutable.
 *
 * <p>The {@code with} methods keep the revision, so their result can be passed to {@link
 * SiteConfigurations#replace}. Invalid input throws {@link WaystationException} ({@code ERROR}).
 *
 * @param revision counts the changes at this site; 0 while the settings files are in force. The two
 *     sites count independently
 * @param settings the values of those {@link #KEYS} that are set, in canonical form
 * @param pairingId identifies one pairing of two sites; empty if settings files paired them
 * @param progress the state of a change that involves both sites, so that it can be resumed. The
 *     link uses only {@link #isTakeoverSuspended}. It may contain secrets
 */
public record SiteConfiguration(
        long revision,
        Map<String, String> settings,
        SiteKeys keys,
        String pairingId,
        Map<String, String> progress) {
    /** The value of {@code dr.site} on the witness. */
    public static final String WITNESS_SITE = "witness";

    public static final String SITE = "dr.site";
    public static final String NODES = "dr.nodes";
    public static final String GROUPS = "dr.groups";
    public static final String PRIMARY = "dr.primary";
    public static final String WITNESS = "dr.witness";
    public static final String FAILOVER_LOSS = "dr.failoverLoss";
    public static final String MODE = "dr.mode";
    public static final String GROUP_MODES = "dr.groupModes";
    public static final String MIRROR_LOSS = "dr.mirrorLoss";
    public static final String GROUP_MIRROR_LOSS = "dr.groupMirrorLoss";
    public static final String MIRROR_TIMEOUT_MS = "dr.mirrorTimeoutMs";
    public static final String LEASE_MS = "dr.leaseMs";
    public static final String LAG_BYTES_MAX = "dr.lag.bytesMax";
    public static final String LAG_ACTION = "dr.lag.action";
    public static final String BANDWIDTH = "dr.bandwidth.bytesPerSecond";
    public static final String STARTUP_WAIT_MS = "dr.startupWaitMs";

    /** The settings that belong to the site. The other {@code dr.*} settings belong to a node. */
    public static final List<String> KEYS =
            List.of(
                    SITE,
                    NODES,
                    GROUPS,
                    PRIMARY,
                    WITNESS,
                    FAILOVER_LOSS,
                    MODE,
                    GROUP_MODES,
                    MIRROR_LOSS,
                    GROUP_MIRROR_LOSS,
                    MIRROR_TIMEOUT_MS,
                    LEASE_MS,
                    LAG_BYTES_MAX,
                    LAG_ACTION,
                    BANDWIDTH,
                    STARTUP_WAIT_MS);

    /** The configuration of a site that has never been paired. */
    public static final SiteConfiguration NONE =
            new SiteConfiguration(0, Map.of(), SiteKeys.NONE, "", Map.of());

    /**
     * The configuration of a node that has lost or never had its copy, until the controller
     * responds. Such a node serves no clients, because its site may be a mirror.
     */
    public static final SiteConfiguration UNKNOWN = NONE.withRevision(-1);

    /** Maps each setting that a group can override to the setting that lists the overrides. */
    private static final Map<String, String> OVERRIDES =
            Map.of(MODE, GROUP_MODES, MIRROR_LOSS, GROUP_MIRROR_LOSS);

    private static final String TAKEOVER_SUSPENDED = "takeoverSuspended";

    /**
     * How long a restarted primary prefers the other site's report to the witness's lease. A site
     * that has continued alone has not told the witness.
     */
    private static final long WITNESS_WAIT_MS = 30_000;

    /** When the primary acknowledges a write. */
    public enum Mode {
        /** Once its own site has committed it. */
        ASYNC,
        /** Once the mirror has committed it too. */
        SYNC
    }

    /** What the primary of a synchronous group does when its mirror is lost. */
    public enum MirrorLoss {
        /** Refuses writes. */
        REFUSE,
        /** Continues asynchronously, with an alarm. */
        CONTINUE
    }

    /** A violated rule, and the setting to report it for. */
    public record Problem(String key, String message) {}

    private record CodedProblem(String key, Text text) {}

    public SiteConfiguration {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        progress = Collections.unmodifiableMap(new TreeMap<>(progress));
    }

    /** Returns the configuration in a node's parsed settings, without the key. */
    public static SiteConfiguration of(Map<String, ?> nodeSettings) {
        Map<String, String> texts = new TreeMap<>();
        KEYS.forEach(key ->
                texts.put(key, SettingText.format(SettingsCatalog.get(key).valueIn(nodeSettings))));
        return NONE.with(texts);
    }

    /**
     * Applies user input. It checks each value; {@link #validated} checks their combination.
     *
     * @param changes the new values, with units and quotes as in a settings file. The prefix {@code
     *     dr.} is optional, and an empty value restores the default. {@code mode.GROUP} and {@code
     *     mirrorLoss.GROUP} set or remove the override of one group
     */
    public SiteConfiguration with(Map<String, String> changes) {
        Map<String, String> next = new TreeMap<>(settings);
        new TreeMap<>(changes)
                .forEach((key, text) -> put(next, key.startsWith("dr.") ? key : "dr." + key, text));
        return new SiteConfiguration(revision, next, keys, pairingId, progress);
    }

    /** Applies one change, as {@link #with(Map)} does. */
    public SiteConfiguration with(String key, String text) {
        return with(Map.of(key, text));
    }

    public SiteConfiguration withKeys(SiteKeys next) {
        return new SiteConfiguration(revision, settings, next, pairingId, progress);
    }

    public SiteConfiguration withPairingId(String next) {
        return new SiteConfiguration(revision, settings, keys, next, progress);
    }

    public SiteConfiguration withProgress(Map<String, String> next) {
        return new SiteConfiguration(revision, settings, keys, pairingId, next);
    }

    /** Sets {@link #isTakeoverSuspended}, which is stored in {@link #progress}. */
    public SiteConfiguration withTakeoverSuspended(boolean isSuspended) {
        Map<String, String> next = new TreeMap<>(progress);
        next.compute(TAKEOVER_SUSPENDED, (_, _) -> isSuspended ? "true" : null);
        return withProgress(next);
    }

    /**
     * Returns whether this site must not fail over automatically, because the sites may disagree on
     * the witness, the lease or the mirrored groups while one of them is being changed.
     */
    public boolean isTakeoverSuspended() {
        return progress.containsKey(TAKEOVER_SUSPENDED);
    }

    public SiteConfiguration withRevision(long next) {
        return new SiteConfiguration(next, settings, keys, pairingId, progress);
    }

    /** Returns this configuration without a link. It keeps the site's name, which logs refer to. */
    public SiteConfiguration unpaired() {
        return NONE.withRevision(revision).with(SITE, isWitness() ? "" : site());
    }

    private static void put(Map<String, String> values, String key, String text) {
        for (Map.Entry<String, String> each : OVERRIDES.entrySet()) {
            if (key.startsWith(each.getKey() + ".")) {
                String prefix = key.substring(each.getKey().length() + 1) + "@";
                List<String> entries =
                        new ArrayList<>(split(values.getOrDefault(each.getValue(), "")));
                entries.removeIf(entry -> entry.startsWith(prefix));
                if (!text.isBlank()) {
                    entries.add(prefix + canonical(SettingsCatalog.get(each.getKey()), text));
                }
                entries.sort(null);
                put(values, each.getValue(), String.join(",", entries));
                return;
            }
        }
        Check.input(
                KEYS.contains(key),
                "%s is not a setting of the sites. Use one of %s",
                key,
                String.join(", ", KEYS));
        Setting setting = SettingsCatalog.get(key);
        String value = text.isBlank() ? setting.defaultText() : canonical(setting, text);
        if (value.equals(setting.defaultText())) {
            values.remove(key);
        } else {
            values.put(key, value);
        }
    }

    private static String canonical(Setting setting, String text) {
        try {
            return SettingText.format(setting.parse(text.strip()));
        } catch (IllegalArgumentException e) {
            throw new WaystationException(Category.ERROR, Text.of(e), e);
        }
    }

    /** Returns the settings that contradict each other. The key is not checked. */
    public List<Problem> problems() {
        return codedProblems().stream()
                .map(each -> new Problem(each.key, each.text.toString()))
                .toList();
    }

    private List<CodedProblem> codedProblems() {
        List<CodedProblem> problems = new ArrayList<>();
        List<String> nodes = split(text(NODES));
        if (split(text(WITNESS)).size() > Math.min(1, nodes.size())) {
            problems.add(
                    new CodedProblem(
                            WITNESS,
                            Text.of(
                                            "WITNESS_ADDRESS",
                                            "dr.witness takes one address, and requires dr.nodes")
                                    .at("witness")));
        }
        if (nodes.isEmpty()) {
            return problems;
        }
        List<String> sites = List.copyOf(sites().keySet());
        if (sites.size() != 2 || sites.contains(WITNESS_SITE)) {
            problems.add(
                    new CodedProblem(
                            NODES,
                            Text.of(
                                            "SITE_COUNT",
                                            "dr.nodes must name exactly two sites, without the"
                                                    + " witness; it names {0}",
                                            sites)
                                    .at("mirror")));
        }
        // A node that is listed twice would vote twice.
        if (sites().values().stream().flatMap(List::stream).distinct().count() < nodes.size()) {
            problems.add(
                    new CodedProblem(
                            NODES,
                            Text.of("SITE_ADDRESS_REPEATED", "dr.nodes lists an address twice")
                                    .at("mirrorNodes")));
        }
        for (String key : List.of(SITE, PRIMARY)) {
            if (!sites.contains(text(key))) {
                problems.add(
                        new CodedProblem(
                                NODES,
                                Text.plain(
                                        key + " must be one of the sites in dr.nodes: " + sites)));
            }
        }
        return problems;
    }

    /** Returns this configuration if it is consistent, and has a key if it needs one. */
    public SiteConfiguration validated() {
        List<CodedProblem> problems = codedProblems();
        if (!problems.isEmpty()) {
            throw new WaystationException(Category.ERROR, problems.getFirst().text());
        }
        if (isPaired() || isWitness()) {
            var _ = keys.identity();
        }
        return this;
    }

    /** Returns the value of one of the {@link #KEYS} in canonical form, or its default. */
    public String text(String key) {
        return settings.getOrDefault(key, SettingsCatalog.get(key).defaultText());
    }

    /** Returns this site's name; empty if it has never been paired. */
    public String site() {
        return text(SITE);
    }

    /** Returns false for {@link #UNKNOWN}. */
    public boolean isKnown() {
        return revision >= 0;
    }

    /** Returns whether this site has a link to another site. */
    public boolean isPaired() {
        return !text(NODES).isEmpty();
    }

    public boolean isWitness() {
        return site().equals(WITNESS_SITE);
    }

    /** Returns the link addresses of each site's nodes, as {@code host:port}. */
    public Map<String, List<String>> sites() {
        Map<String, List<String>> sites = new TreeMap<>();
        for (String node : split(text(NODES))) {
            String[] parts = node.split("@", 2);
            sites.computeIfAbsent(parts[0], _ -> new ArrayList<>()).add(parts[1]);
        }
        return sites;
    }

    /** Returns the site that is the primary of a group when it is first linked. */
    public String primary() {
        return text(PRIMARY);
    }

    /** Returns the names of the mirrored groups; empty if all are mirrored. */
    public List<String> groups() {
        return split(text(GROUPS));
    }

    /** Returns whether the group is mirrored between two sites. */
    public boolean links(GroupName group) {
        return isPaired() && (groups().isEmpty() || groups().contains(group.value()));
    }

    /** Returns the witness's {@code host:port}; empty if failover is manual. */
    public Optional<String> witness() {
        return split(text(WITNESS)).stream().findFirst();
    }

    public Mode mode(GroupName group) {
        return Mode.valueOf(choice(MODE, GROUP_MODES, group));
    }

    public MirrorLoss mirrorLoss(GroupName group) {
        return MirrorLoss.valueOf(choice(MIRROR_LOSS, GROUP_MIRROR_LOSS, group));
    }

    /** Returns how long a synchronous primary waits for its mirror before it counts as lost. */
    public long mirrorTimeoutMs() {
        return Long.parseLong(text(MIRROR_TIMEOUT_MS));
    }

    public long leaseMs() {
        return Long.parseLong(text(LEASE_MS));
    }

    public long lagBytesMax() {
        return Long.parseLong(text(LAG_BYTES_MAX));
    }

    /** Returns {@code alarm}, {@code throttle} or {@code refuse}. */
    public String lagAction() {
        return text(LAG_ACTION);
    }

    /** Returns the bandwidth limit of each node; 0 if there is none. */
    public long bytesPerSecond() {
        return Long.parseLong(text(BANDWIDTH));
    }

    /** Returns how long a restarted primary waits for the other site; -1 if there is no limit. */
    public long startupWaitMs() {
        if (text(STARTUP_WAIT_MS).isEmpty()) {
            return witness().isPresent() ? WITNESS_WAIT_MS : -1;
        }
        return Long.parseLong(text(STARTUP_WAIT_MS));
    }

    /**
     * Returns whether the mirror of an asynchronous group may take over automatically. A site that
     * has rolled from the last release does so until its {@link #upgradeChoices} are made. A
     * converted one does not, because it mirrors nothing until the primary has stopped for its own
     * conversion.
     */
    public boolean acceptsFailoverLoss(ClusterFeatures features) {
        String value = text(FAILOVER_LOSS);
        return value.isEmpty()
                ? !features.isEnabled(FeatureLevel.V7) && !features.isConverted()
                : value.equals("accept");
    }

    /** Returns what an operator must choose before this site is raised to feature level 7. */
    public List<UpgradeChoice> upgradeChoices() {
        boolean isAsync = text(MODE).equals("async") || text(GROUP_MODES).contains("@async");
        if (witness().isEmpty() || !isAsync || !text(FAILOVER_LOSS).isEmpty()) {
            return List.of();
        }
        Text question =
                Text.of(
                        "CHOICE_FAILOVER_LOSS",
                        "The link is asynchronous, so an automatic failover can lose acknowledged"
                            + " messages. With refuse, the mirror waits for an operator. With"
                            + " accept, it keeps taking over by itself. A synchronous link fails"
                            + " over automatically without loss, and needs no choice: 'waystation"
                            + " dr set mode=sync'.");
        return List.of(new UpgradeChoice(FAILOVER_LOSS, List.of("refuse", "accept"), question));
    }

    private String choice(String key, String overrides, GroupName group) {
        String prefix = group.value() + "@";
        return split(text(overrides)).stream()
                .filter(entry -> entry.startsWith(prefix))
                .map(entry -> entry.substring(prefix.length()))
                .findFirst()
                .orElse(text(key))
                .toUpperCase(Locale.ROOT);
    }

    private static List<String> split(String list) {
        return List.of(SettingText.split(list));
    }

    @Override
    public String toString() {
        return "SiteConfiguration[revision " + revision + ", " + settings + "]";
    }
}
