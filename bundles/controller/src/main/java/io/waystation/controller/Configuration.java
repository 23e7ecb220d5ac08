package io.waystation.controller;

import io.waystation.controller.Revision.Change;
import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.transport.NodeTransport;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.replication.GroupOptions;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The configuration document: the cluster's desired configuration as sorted key-value pairs, with
 * its revision history. Immutable. {@link ConfigurationCatalogue} defines the valid keys; this
 * class does not validate them.
 *
 * @param values the configured values; for an absent key, each node uses its own settings
 * @param history consecutive revisions up to the current one, oldest first; old revisions are
 *     discarded
 */
public record Configuration(Map<String, String> values, List<Revision> history) {
    /** The document before the first revision. */
    public static final Configuration EMPTY = new Configuration(Map.of(), List.of());

    /** The maximum number of revisions in the history. */
    public static final int REVISIONS_MAX = 100;

    /** The maximum total number of changed values in the history, excluding the latest revision. */
    public static final int CHANGES_MAX = 2_000;

    static final int VALUES_MAX = 1_000;
    static final int TEXT_CHARS_MAX = 200;

    /** The group option that lists the nodes that should host a replica, separated by {@code +}. */
    public static final String MEMBERS = "members";

    /**
     * The group option that lists the drained nodes, separated by {@code +}. A drained node should
     * host no master. Every group receives this option.
     */
    public static final String DRAINED = "drained";

    /** The key that lists the nodes that should be controller voters, separated by {@code +}. */
    public static final String VOTERS = "controller.voters";

    /** The key that sets how long a master may be silent before it is replaced. */
    public static final String FAILURE_DETECTION = "cluster.failureDetectionMs";

    /** The maximum value of {@link #FAILURE_DETECTION}. */
    public static final int FAILURE_DETECTION_MS_MAX = 10_000;

    /** The value stored under a zone's {@link #networksKey} if the zone has no client networks. */
    public static final String NO_NETWORKS = "none";

    /** The author of the revisions that the controller makes itself. */
    public static final String CONTROLLER = "controller";

    private static final String GROUP = "group.";
    private static final String ZONE = "zone.";
    private static final String NETWORKS = ".networks";
    private static final String NODE = "node.";
    private static final String SEPARATOR = "+";

    public Configuration {
        values = Collections.unmodifiableMap(new TreeMap<>(values));
        history = List.copyOf(history);
    }

    /**
     * The result of applying a command. The document is unchanged unless {@code verdict} is {@link
     * Verdict#CONFIRMED}.
     */
    record Result(Verdict verdict, Configuration configuration) {}

    /** Returns the current revision number, or 0 before the first revision. */
    public long revision() {
        return history.isEmpty() ? 0 : history.getLast().number();
    }

    /** Returns the retained revisions after the given one, oldest first. */
    public List<Revision> since(long revision) {
        return history.stream().filter(each -> each.number() > revision).toList();
    }

    /**
     * Returns the values at a revision, or empty if that revision is no longer retained or does not
     * exist yet.
     */
    public Optional<Map<String, String>> valuesAt(long revision) {
        boolean isRetained =
                !history.isEmpty()
                        && revision >= history.getFirst().number() - 1
                        && revision < revision();
        if (!isRetained && revision != revision()) {
            return Optional.empty();
        }
        Map<String, String> pastValues = new TreeMap<>(values);
        for (Revision later : since(revision).reversed()) {
            later.changes()
                    .forEach((key, change) ->
                            pastValues.compute(key, (sameKey, value) -> change.before()));
        }
        return Optional.of(pastValues);
    }

    /**
     * Returns the values that a rollback to a revision sets. They are those of {@link #valuesAt},
     * but a {@code minInSync} that the controller has raised since then stays raised.
     */
    public Optional<Map<String, String>> valuesAfterRollBack(long revision) {
        return valuesAt(revision).map(past -> withRaisedMinimums(past, since(revision)));
    }

    private static Map<String, String> withRaisedMinimums(
            Map<String, String> past, List<Revision> later) {
        Map<String, String> kept = new TreeMap<>(past);
        for (Revision each : later) {
            each.changes()
                    .forEach((key, change) -> {
                        boolean wasAuto =
                                past.getOrDefault(key, GroupOptions.AUTO).equals(GroupOptions.AUTO);
                        if (each.author().equals(CONTROLLER)
                                && key.endsWith("." + GroupOptions.MIN_IN_SYNC)
                                && wasAuto) {
                            kept.compute(key, (_, _) -> change.after());
                        }
                    });
        }
        return kept;
    }

    /**
     * Returns a group's options by name. They include {@link #DRAINED} while any node is drained.
     */
    public Map<String, String> groupOptions(GroupName group) {
        String prefix = GROUP + group + ".";
        Map<String, String> options = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(prefix)) {
                options.put(key.substring(prefix.length()), value);
            }
        });
        String drained =
                values.keySet().stream()
                        .filter(key -> key.startsWith(NODE) && key.endsWith("." + DRAINED))
                        .map(key ->
                                key.substring(NODE.length(), key.length() - DRAINED.length() - 1))
                        .collect(Collectors.joining(SEPARATOR));
        if (!drained.isEmpty()) {
            options.put(DRAINED, drained);
        }
        return options;
    }

    /**
     * Returns the nodes that should be controller voters, or an empty list if the document does not
     * list them.
     */
    public List<NodeId> voters() {
        return nodes(values, VOTERS);
    }

    /** Returns the value of {@link #FAILURE_DETECTION}, or its default. */
    public int failureDetectionMs() {
        String value = values.get(FAILURE_DETECTION);
        return value == null ? NodeTransport.DEFAULT_FAILURE_DETECTION_MS : Integer.parseInt(value);
    }

    /** Returns the nodes that an option lists, or an empty list if the option is not set. */
    public static List<NodeId> nodes(Map<String, String> options, String option) {
        String names = options.getOrDefault(option, "");
        return names.isEmpty()
                ? List.of()
                : Stream.of(names.split("\\+", -1)).map(NodeId::new).toList();
    }

    /** Returns the key of a group's option. */
    public static String key(GroupName group, String option) {
        return GROUP + group + "." + option;
    }

    /**
     * Returns a node's penalty in master elections, which prefer the lowest penalty. It is 0 for an
     * ordinary node, 1 if the node is drained, and 2 if its replica is to be removed.
     */
    public static int masterPenalty(Map<String, String> options, NodeId node) {
        List<NodeId> members = nodes(options, MEMBERS);
        if (!members.isEmpty() && !members.contains(node)) {
            return 2;
        }
        return nodes(options, DRAINED).contains(node) ? 1 : 0;
    }

    /** Returns the key whose value {@code true} marks a node as drained. */
    public static String drainedKey(String node) {
        return NODE + node + "." + DRAINED;
    }

    /**
     * Returns the key that lists a zone's client networks, as {@code address/bits} separated by
     * {@code +}.
     */
    public static String networksKey(String zone) {
        return ZONE + ClientZones.canonical(zone) + NETWORKS;
    }

    /** Formats networks as the value for {@link #networksKey}. */
    public static String networksValue(List<String> networks) {
        return networks.isEmpty() ? NO_NETWORKS : String.join(SEPARATOR, networks);
    }

    /** Returns the client networks of each zone for which the document sets them. */
    public Map<String, List<String>> networks() {
        Map<String, List<String>> networks = new TreeMap<>();
        values.forEach((key, value) -> {
            if (key.startsWith(ZONE) && key.endsWith(NETWORKS)) {
                networks.put(
                        key.substring(ZONE.length(), key.length() - NETWORKS.length()),
                        value.equals(NO_NETWORKS) ? List.of() : List.of(value.split("\\+", -1)));
            }
        });
        return networks;
    }

    Result apply(ReplaceConfiguration command) {
        if (!history.isEmpty() && history.getLast().requestId() == command.requestId()) {
            return new Result(Verdict.ALREADY_APPLIED, this);
        }
        if (command.expectedRevision() != revision()) {
            return new Result(Verdict.STALE_VERSION, this);
        }
        Map<String, Change> changes = difference(values, command.values());
        if (changes.isEmpty() || !isWithinLimits(command)) {
            return new Result(Verdict.INVALID, this);
        }
        List<Revision> all = new ArrayList<>(history);
        all.add(
                new Revision(
                        revision() + 1,
                        command.requestId(),
                        command.author(),
                        command.timeMs(),
                        command.rollsBackTo(),
                        changes));
        return new Result(Verdict.CONFIRMED, new Configuration(command.values(), trimHistory(all)));
    }

    /** Returns the changes, by key, that turn {@code from} into {@code to}. */
    public static Map<String, Change> difference(Map<String, String> from, Map<String, String> to) {
        TreeSet<String> keys = new TreeSet<>(from.keySet());
        keys.addAll(to.keySet());
        Map<String, Change> changes = new TreeMap<>();
        for (String key : keys) {
            if (!Objects.equals(from.get(key), to.get(key))) {
                changes.put(key, new Change(from.get(key), to.get(key)));
            }
        }
        return changes;
    }

    private static boolean isWithinLimits(ReplaceConfiguration command) {
        return command.values().size() <= VALUES_MAX
                && command.author().length() <= TEXT_CHARS_MAX
                && command.values().entrySet().stream()
                        .allMatch(value ->
                                value.getKey().length() <= TEXT_CHARS_MAX
                                        && value.getValue().length() <= TEXT_CHARS_MAX);
    }

    private static List<Revision> trimHistory(List<Revision> all) {
        int first = all.size() - 1;
        int changes = 0;
        while (first > 0 && all.size() - first < REVISIONS_MAX) {
            changes += all.get(first - 1).changes().size();
            if (changes > CHANGES_MAX) {
                break;
            }
            first--;
        }
        return all.subList(first, all.size());
    }
}
