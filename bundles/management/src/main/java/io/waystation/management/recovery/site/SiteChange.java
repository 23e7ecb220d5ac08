package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.core.operation.Operation;
import io.waystation.management.core.operation.OperationType;
import io.waystation.management.core.operation.Status;
import io.waystation.spi.text.Text;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A change that both sites apply in steps. The site that proposed it starts the next step once all
 * nodes of both sites have applied the current one, so the sites are never more than one step
 * apart. Step 0 has no effect: it only settles which of two concurrent proposals proceeds.
 * Immutable.
 *
 * @param number increases with each change
 * @param site the site that proposed the change and advances it
 * @param values the change's parameters, which depend on its kind. They may contain a private key
 * @param forced whether the change was made without the other site. It starts out done
 */
record SiteChange(
        long number, String site, Kind kind, Map<String, String> values, int step, boolean forced) {
    static final int DONE = 100;
    static final SiteChange NONE = new SiteChange(0, "", Kind.NONE, Map.of(), DONE, false);

    static final String KEY = "key";
    static final String ADD = "add";
    static final String REMOVE = "remove";

    /** The value that names the removed node, as a key of {@link SiteLedger#members}. */
    static final String MEMBER = "member";

    private static final Map<String, String> CANCELLED = Map.of("cancelled", "true");

    private static final Comparator<SiteChange> PRECEDENCE =
            Comparator.comparingLong(SiteChange::number)
                    .thenComparing(SiteChange::forced)
                    .thenComparing(SiteChange::site, Comparator.reverseOrder())
                    .thenComparingInt(SiteChange::step);

    enum Kind {
        /** A change that has ended or was cancelled. */
        NONE(0),
        /** Suspends automatic failover, and then sets the witness, the groups or the primary. */
        SETTINGS(2),
        /** Trusts a new key, then uses it, and then drops the old one. */
        KEY(3),
        /** Adds or removes one node, so that the old and the new majorities of voters overlap. */
        NODE(1),
        /** Suspends automatic failover and waiting for the mirror, and then commits to unpair. */
        UNPAIR(2);

        private final int lastStep;

        Kind(int lastStep) {
            this.lastStep = lastStep;
        }
    }

    SiteChange {
        values = Map.copyOf(values);
    }

    boolean isDone() {
        return step == DONE;
    }

    boolean isAtLastStep() {
        return step == kind.lastStep;
    }

    boolean supersedes(SiteChange other) {
        return PRECEDENCE.compare(this, other) > 0;
    }

    /** Returns whether the other value is this change, at any step. */
    boolean isSameAs(SiteChange other) {
        return number == other.number && site.equals(other.site) && forced == other.forced;
    }

    /** Returns the change that the given site proposes after this one. */
    SiteChange propose(String origin, Kind nextKind, Map<String, String> nextValues) {
        return new SiteChange(number + 1, origin, nextKind, nextValues, 0, false);
    }

    /** Returns a change that replaces this one, and any that the other site has proposed since. */
    SiteChange force(String origin, Kind nextKind, Map<String, String> nextValues) {
        return new SiteChange(number + 1, origin, nextKind, nextValues, DONE, true);
    }

    SiteChange advance() {
        if (!isAtLastStep()) {
            return new SiteChange(number, site, kind, values, step + 1, forced);
        }
        return kind == Kind.UNPAIR
                ? new SiteChange(number, site, kind, values, DONE, forced)
                : new SiteChange(number, site, Kind.NONE, Map.of(), DONE, forced);
    }

    /**
     * Returns whether the change can end where it is. A rotation always can, because after each of
     * its steps all nodes trust every key in use. It could otherwise wait forever for a lost
     * witness.
     */
    boolean isCancellable() {
        return step == 0 || kind == Kind.KEY;
    }

    /** Ends the change without applying further steps. */
    SiteChange cancel() {
        return new SiteChange(number, site, Kind.NONE, CANCELLED, DONE, forced);
    }

    boolean isCancelled() {
        return values.equals(CANCELLED);
    }

    /** Returns the address of the witness that this change adds. */
    Optional<String> newWitness() {
        return Optional.ofNullable(values.get(SiteConfiguration.WITNESS))
                .filter(address -> !address.isEmpty());
    }

    boolean suspendsTakeover() {
        return step > 0 && (kind == Kind.UNPAIR || (kind == Kind.SETTINGS && !isDone()));
    }

    /** Applies all steps up to the current one. Idempotent. */
    SiteConfiguration applyTo(SiteConfiguration site, Map<String, String> members) {
        if (step == 0 || (site.isWitness() && kind != Kind.KEY)) {
            return site;
        }
        return switch (kind) {
            case NONE -> site;
            case SETTINGS -> step > 1 ? site.with(values) : site;
            case KEY -> site.withKeys(rotate(site.keys()));
            case NODE -> site.with(SiteConfiguration.NODES, nodes(site, members));
            case UNPAIR ->
                    site.with(
                            Map.of(
                                    SiteConfiguration.MODE,
                                    "async",
                                    SiteConfiguration.GROUP_MODES,
                                    ""));
        };
    }

    private SiteKeys rotate(SiteKeys keys) {
        TlsIdentity next = TlsIdentity.parse(Objects.requireNonNull(values.get(KEY)));
        return switch (step) {
            case 1 ->
                    SiteKeys.of(
                            keys.identity(),
                            Stream.concat(keys.trusted().stream(), Stream.of(next.certificate()))
                                    .toList());
            case 2 -> SiteKeys.of(next, keys.trusted());
            default -> SiteKeys.of(next);
        };
    }

    private String nodes(SiteConfiguration site, Map<String, String> members) {
        List<String> nodes = new ArrayList<>(Addresses.split(site.text(SiteConfiguration.NODES)));
        // Behind address translation, each site lists a node under a different address.
        nodes.remove(
                members.getOrDefault(
                        values.getOrDefault(MEMBER, ""), values.getOrDefault(REMOVE, "")));
        String added = values.get(ADD);
        if (added != null && !nodes.contains(added)) {
            nodes.add(added);
        }
        return String.join(",", nodes);
    }

    /** Returns the change as an operation. Its user and time are not recorded. */
    Operation asOperation() {
        Status ended = isCancelled() ? Status.cancelled(Text.EMPTY) : Status.DONE;
        Status running =
                Status.running(
                        Text.of(
                                "SITE_CHANGE_STEP",
                                "Step {0} of {1}, proposed by site {2}",
                                step + 1,
                                kind.lastStep + 1,
                                site));
        return Operation.observed(
                "site-change-" + number,
                OperationType.SITE_CHANGE,
                site,
                "",
                0,
                isDone() ? ended : running);
    }

    /** Describes the change for operators, without secrets. */
    @Override
    public String toString() {
        return text().toString();
    }

    Text text() {
        return switch (kind) {
            case NONE -> Text.of("SITE_CHANGE_LAST", "the last change");
            case SETTINGS ->
                    Text.of("SITE_CHANGE_SETTINGS", "the change to {0}", new TreeMap<>(values));
            case KEY -> Text.of("SITE_CHANGE_KEY", "the rotation of the link's key");
            case NODE ->
                    values.containsKey(ADD)
                            ? Text.of(
                                    "SITE_CHANGE_ADD_NODE",
                                    "the addition of node {0}",
                                    values.get(ADD))
                            : Text.of(
                                    "SITE_CHANGE_REMOVE_NODE",
                                    "the removal of node {0}",
                                    values.get(REMOVE));
            case UNPAIR -> Text.of("SITE_CHANGE_UNPAIR", "the separation of the sites");
        };
    }
}
