package io.waystation.transport.tls;

import io.waystation.internal.tls.Pem;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.Check;

import org.jspecify.annotations.Nullable;

import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The cluster-wide TLS state. Nodes exchange their copies and {@link #merge} them.
 *
 * @param modeRevision a version number that increases with each change of the TLS mode; 0 before
 *     the first change
 */
record SharedState(TlsPolicy mode, long modeRevision, Authority authority) {
    private static final int FORMAT = 1;

    /** Starts the lineage of a CA that stands in for one whose key cannot be decrypted. */
    private static final String TEMPORARY = "temporary-";

    /**
     * The cluster's certificate authority (CA).
     *
     * @param lineage an id that stays the same when the CA is rotated, and so identifies a CA
     *     together with its successors
     * @param clusteredMs the time at which a CA of this lineage was first used in a cluster, or 0
     *     if none has been
     * @param isShared whether a CA of this lineage has been shared with another node
     * @param revision a version number that orders the changes within the lineage
     */
    record Authority(
            String lineage,
            long clusteredMs,
            boolean isShared,
            long revision,
            TlsIdentity current,
            @Nullable TlsIdentity next) {
        /**
         * Decides which of two unrelated CAs takes precedence. A new or wiped node creates its own
         * CA before it contacts the cluster, and the cluster's CA must take precedence over it.
         */
        private static final Comparator<Authority> SENIORITY =
                Comparator.comparing((Authority each) -> !each.isTemporary())
                        .thenComparing(Authority::isShared)
                        .thenComparing(each -> each.clusteredMs > 0)
                        .thenComparingLong(each -> -each.clusteredMs)
                        .thenComparing(Authority::lineage);

        private static final Comparator<Authority> RECENCY =
                Comparator.comparingLong(Authority::revision)
                        .thenComparing(each -> Pem.of(each.certificates()));

        Authority merge(Authority other) {
            boolean isRelated = lineage.equals(other.lineage);
            if ((isRelated ? RECENCY : SENIORITY).compare(this, other) < 0) {
                return other.shared();
            }
            return isRelated ? shared() : this;
        }

        /** Returns whether this CA is a stand-in that no operator has adopted by rotating it. */
        boolean isTemporary() {
            return SharedState.isTemporary(lineage, Long.toString(revision));
        }

        private Authority shared() {
            return new Authority(lineage, clusteredMs, true, revision, current, next);
        }

        Authority clustered(long nowMs) {
            return new Authority(lineage, nowMs, isShared, revision, current, next);
        }

        Authority with(TlsIdentity signing, @Nullable TlsIdentity prepared, long nowMs) {
            return new Authority(
                    lineage,
                    clusteredMs,
                    isShared,
                    Math.max(revision + 1, nowMs),
                    signing,
                    prepared);
        }

        List<X509Certificate> certificates() {
            return next == null
                    ? List.of(current.certificate())
                    : List.of(current.certificate(), next.certificate());
        }

        /** Returns the root certificate of each chain, which OpenSSL-based clients require. */
        List<X509Certificate> roots() {
            return Stream.of(current, next)
                    .filter(Objects::nonNull)
                    .map(each -> each.chain().getLast())
                    .toList();
        }
    }

    static boolean isTemporary(String lineage, String revision) {
        return lineage.startsWith(TEMPORARY) && revision.equals("0");
    }

    /** Returns a state that keeps TLS working until the real CA is available again. */
    static SharedState temporary(TlsPolicy mode, TlsIdentity authority) {
        return new SharedState(
                mode,
                0,
                new Authority(TEMPORARY + UUID.randomUUID(), 0, false, 0, authority, null));
    }

    static SharedState initial(TlsIdentity authority) {
        return new SharedState(
                TlsPolicy.DISABLED,
                0,
                new Authority(UUID.randomUUID().toString(), 0, false, 0, authority, null));
    }

    /**
     * Merges another node's TLS state with this one. The TLS mode and the CA are merged separately,
     * so that a change of one never reverts the other.
     */
    SharedState merge(SharedState other) {
        SharedState later =
                Collections.max(
                        List.of(this, other),
                        Comparator.comparingLong(SharedState::modeRevision)
                                .thenComparing(SharedState::mode));
        return later.with(authority.merge(other.authority));
    }

    /**
     * Returns a copy whose CA is marked as used in a cluster, unless it is marked already. The
     * revision of the TLS mode is reset, so that a mode chosen on a standalone node does not
     * override the cluster's mode.
     */
    SharedState clustered(long nowMs) {
        return authority.clusteredMs() > 0
                ? this
                : new SharedState(mode, 0, authority.clustered(nowMs));
    }

    SharedState with(Authority changed) {
        return new SharedState(mode, modeRevision, changed);
    }

    SharedState with(TlsPolicy changed, long nowMs) {
        return new SharedState(changed, Math.max(modeRevision + 1, nowMs), authority);
    }

    String encode() {
        TlsIdentity next = authority.next();
        return new TextFields()
                .put("format", FORMAT)
                .put("mode", mode.label())
                .put("modeRevision", modeRevision)
                .put("lineage", authority.lineage())
                .put("clusteredMs", authority.clusteredMs())
                .put("shared", authority.isShared())
                .put("revision", authority.revision())
                .put("current", authority.current().pem())
                .put("next", next == null ? "" : next.pem())
                .encode();
    }

    /** The suffix of the error message of {@link #decode} for an unknown format. */
    static final String NEWER_RELEASE = "is from a newer release";

    static SharedState decode(String text) {
        TextFields fields = TextFields.decode(text);
        Check.input(
                fields.number("format") == FORMAT,
                "format %s " + NEWER_RELEASE,
                fields.text("format"));
        String next = fields.text("next");
        return new SharedState(
                TlsPolicy.parse(fields.text("mode")),
                fields.number("modeRevision"),
                new Authority(
                        fields.text("lineage"),
                        fields.number("clusteredMs"),
                        Boolean.parseBoolean(fields.text("shared")),
                        fields.number("revision"),
                        TlsIdentity.parse(fields.text("current")),
                        next.isEmpty() ? null : TlsIdentity.parse(next)));
    }
}
