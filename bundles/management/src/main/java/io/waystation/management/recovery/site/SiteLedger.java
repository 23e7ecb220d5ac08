package io.waystation.management.recovery.site;

import io.waystation.internal.site.SiteConfiguration;
import io.waystation.management.core.merge.SiteJson;
import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A site's configuration together with the state of its changes, which is stored in {@link
 * SiteConfiguration#progress}. A step and its effect are therefore always stored atomically.
 * Immutable.
 */
record SiteLedger(SiteConfiguration configuration) {
    /** The entries of the progress map. Their names are stored, so they must not change. */
    enum Entry {
        CHANGE,
        STAMPS,
        /** Present while the other site may lack a change that was made here. */
        UNCONFIRMED,
        INVITATION,
        /** The id of the cluster that has used the pairing token. */
        MIRROR_CLUSTER,
        MEMBERS,
        /** The former witness that has not been told yet. */
        RETIREMENT,
        GROUP_PROBLEMS,
        /** The certificates that verify the other site's brokers. */
        ISSUERS,
        /** The other site's CAs, as clients were given them. */
        KNOWN_AUTHORITIES,
        /** On the witness: the number of the change at which its token was created. */
        ENROLLED,
        /** On the witness: present once a site has sent it a message. */
        CONTACTED,
        /** On the witness: present once it has been told to leave. */
        RETIRED
    }

    /** The latest value of a setting that the sites apply in any order. The later one wins. */
    record Stamp(String value, long time, String site) {
        boolean isLaterThan(@Nullable Stamp other) {
            return other == null
                    || time > other.time
                    || (time == other.time && site.compareTo(other.site) < 0);
        }
    }

    /**
     * A pairing whose token has not been used yet.
     *
     * @param hadName whether this site had its name before
     */
    record Invitation(String mirror, List<String> mirrorNodes, boolean hadName) {}

    /** A witness to retire, unless it was enrolled by the change {@code number} or a later one. */
    record Retirement(String address, long number) {}

    private record Stamps(Map<String, Stamp> byKey) {}

    private record Texts(Map<String, String> byKey) {}

    private record Problems(Map<String, Text> byKey) {}

    String site() {
        return configuration.site();
    }

    String otherSite() {
        return configuration.sites().keySet().stream()
                .filter(name -> !name.equals(site()))
                .findFirst()
                .or(() -> invitation().map(Invitation::mirror))
                .orElse("");
    }

    SiteOverview.State state() {
        if (configuration.isPaired()) {
            return SiteOverview.State.PAIRED;
        }
        if (configuration.isWitness()) {
            return SiteOverview.State.WITNESS;
        }
        return has(Entry.INVITATION) ? SiteOverview.State.PAIRING : SiteOverview.State.UNPAIRED;
    }

    SiteChange change() {
        return get(Entry.CHANGE, SiteChange.class).orElse(SiteChange.NONE);
    }

    Map<String, Stamp> stamps() {
        return get(Entry.STAMPS, Stamps.class).map(Stamps::byKey).orElse(Map.of());
    }

    Optional<Invitation> invitation() {
        return get(Entry.INVITATION, Invitation.class);
    }

    /** Maps {@code site/node} to that node's entry in {@code dr.nodes}, once it has responded. */
    Map<String, String> members() {
        return texts(Entry.MEMBERS);
    }

    String issuers() {
        return get(Entry.ISSUERS, String.class).orElse("");
    }

    Authorities knownAuthorities() {
        return get(Entry.KNOWN_AUTHORITIES, Authorities.class)
                .orElseGet(() -> Authorities.of(issuers()));
    }

    SiteLedger withIssuers(String pem) {
        return with(Entry.ISSUERS, pem)
                .with(Entry.KNOWN_AUTHORITIES, knownAuthorities().after(Authorities.of(pem)));
    }

    Map<String, String> texts(Entry entry) {
        return get(entry, Texts.class).map(Texts::byKey).orElse(Map.of());
    }

    boolean has(Entry entry) {
        return configuration.progress().containsKey(entry.name());
    }

    <T> Optional<T> get(Entry entry, Class<T> type) {
        return Optional.ofNullable(configuration.progress().get(entry.name()))
                .map(text -> SiteJson.read(text, type));
    }

    SiteLedger with(Entry entry, Object value) {
        Map<String, String> next = new TreeMap<>(configuration.progress());
        next.put(entry.name(), SiteJson.write(value));
        return new SiteLedger(configuration.withProgress(next));
    }

    SiteLedger withTexts(Entry entry, Map<String, String> texts) {
        return texts.equals(texts(entry)) ? this : with(entry, new Texts(new TreeMap<>(texts)));
    }

    /** Returns why this site cannot create some of the other site's groups, by group. */
    Map<String, Text> groupProblems() {
        return get(Entry.GROUP_PROBLEMS, Problems.class).map(Problems::byKey).orElse(Map.of());
    }

    SiteLedger withGroupProblems(Map<String, Text> problems) {
        return problems.equals(groupProblems())
                ? this
                : with(Entry.GROUP_PROBLEMS, new Problems(new TreeMap<>(problems)));
    }

    SiteLedger without(Entry entry) {
        Map<String, String> next = new TreeMap<>(configuration.progress());
        next.remove(entry.name());
        return new SiteLedger(configuration.withProgress(next));
    }

    SiteLedger withSettings(Map<String, String> values) {
        return new SiteLedger(configuration.with(values));
    }

    /** Applies a change up to its current step, unless this site has one that takes precedence. */
    SiteLedger adopt(SiteChange change) {
        if (!change.supersedes(change())) {
            return this;
        }
        SiteConfiguration next =
                change.applyTo(configuration, members())
                        .withTakeoverSuspended(change.suspendsTakeover());
        SiteLedger adopted = new SiteLedger(next).with(Entry.CHANGE, change);
        Optional<String> former = configuration.witness();
        if (change.site().equals(site()) && former.isPresent() && !former.equals(next.witness())) {
            return adopted.with(Entry.RETIREMENT, new Retirement(former.get(), change.number()));
        }
        return adopted;
    }

    /** Applies those values that are later than this site's. */
    SiteLedger adopt(Map<String, Stamp> offered) {
        Map<String, Stamp> stamps = new TreeMap<>(stamps());
        Map<String, String> values = new TreeMap<>();
        offered.forEach((key, stamp) -> {
            if (stamp.isLaterThan(stamps.get(key))) {
                stamps.put(key, stamp);
                values.put(key, stamp.value());
            }
        });
        return values.isEmpty()
                ? this
                : withSettings(values).with(Entry.STAMPS, new Stamps(stamps));
    }

    /** Sets values here, so that they win over all that this site has seen, whatever the clocks. */
    SiteLedger stamp(Map<String, String> values, long nowMs) {
        long time =
                stamps().values().stream()
                        .mapToLong(stamp -> stamp.time() + 1)
                        .reduce(nowMs, Math::max);
        Map<String, Stamp> stamps = new TreeMap<>();
        values.forEach((key, value) -> stamps.put(key, new Stamp(value, time, site())));
        return adopt(stamps).with(Entry.UNCONFIRMED, true);
    }

    /**
     * Adopts what the other site reports, and notes whether that site has all that this one has.
     */
    SiteLedger merge(SiteReport other) {
        SiteLedger merged = adopt(other.change()).adopt(other.stamps());
        boolean isConfirmed =
                merged.change().equals(other.change()) && merged.stamps().equals(other.stamps());
        return isConfirmed ? merged.without(Entry.UNCONFIRMED) : merged;
    }
}
