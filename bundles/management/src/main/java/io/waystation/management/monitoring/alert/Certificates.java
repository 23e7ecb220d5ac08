package io.waystation.management.monitoring.alert;

import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.CertificateInfo;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.monitoring.alert.Alarm.Cause;

import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Tracks the earliest certificate expiry of each node in the shared key-value store, and derives
 * alarms from it. Stateless.
 */
public final class Certificates {

    private static final String KEY = "certificate.";
    private static final long DAY_MS = TimeUnit.DAYS.toMillis(1);

    /** A certificate manager usually renews with a third of the lifetime left, before any alarm. */
    private static final List<Warning> WARNINGS =
            List.of(
                    new Warning("CERTIFICATE_ENDS", 30, 4),
                    new Warning("CERTIFICATE_URGENT", 7, 10));

    /**
     * An alarm that begins some days before an expiry, or a part of the lifetime if that is less.
     */
    private record Warning(String alarm, long days, long lifetimeDivisor) {}

    /** A certificate's expiry in epoch milliseconds, and its whole period of validity. */
    public record Validity(long untilMs, long lifetimeMs) {
        public static Validity of(X509Certificate certificate) {
            long untilMs = certificate.getNotAfter().toInstant().toEpochMilli();
            return new Validity(
                    untilMs, untilMs - certificate.getNotBefore().toInstant().toEpochMilli());
        }
    }

    /**
     * The number of days after a certificate's expiry at which its alarm is cleared. The node is
     * then presumed to have left the cluster. The limit is needed because the entry of a removed
     * node is never deleted.
     */
    private static final long EXPIRED_DAYS_MAX = 30;

    private Certificates() {}

    /**
     * Records the earliest certificate expiry of each node in the status, including nodes that run
     * no console.
     */
    public static void recordExpiry(KeyValueCache shared, TlsStatus status) {
        for (TlsStatus.NodeCertificates node : status.nodes()) {
            recordExpiry(
                    shared,
                    node.node(),
                    node.certificates().stream()
                            .mapToLong(CertificateInfo::expiresMs)
                            .min()
                            .orElse(0));
        }
    }

    /**
     * Records a node's certificate expiry if it has changed. Called periodically.
     *
     * @param untilMs the expiry in epoch milliseconds, or 0 if the node has no certificate
     */
    public static void recordExpiry(KeyValueCache shared, String node, long untilMs) {
        Map<String, String> desired =
                Map.of(KEY + node, untilMs == 0 ? "" : Long.toString(untilMs));
        if (!isStored(shared.current(), desired)) {
            shared.changeWithLocalFallback(
                    stored -> isStored(stored, desired) ? Map.of() : desired);
        }
    }

    private static boolean isStored(KeyValues stored, Map<String, String> desired) {
        return desired.entrySet().stream()
                .allMatch(each ->
                        each.getValue().equals(stored.values().getOrDefault(each.getKey(), "")));
    }

    /**
     * Returns alarms for the nodes whose certificate expires soon or has expired, with the
     * remaining days.
     *
     * @param reported returns a node's certificates; if none, only their recorded expiry is known
     */
    public static Map<Cause, Long> find(
            KeyValues shared, Function<String, List<Validity>> reported, long nowMs) {
        Map<Cause, Long> found = new HashMap<>();
        shared.withPrefix(KEY)
                .forEach((key, text) -> {
                    String node = key.substring(KEY.length());
                    List<Validity> known = reported.apply(node);
                    if (known.isEmpty()) {
                        known = List.of(new Validity(Long.parseLong(text), Long.MAX_VALUE));
                    }
                    known.forEach(each -> addAlarms(node, each, nowMs, found));
                });
        return found;
    }

    private static void addAlarms(
            String node, Validity certificate, long nowMs, Map<Cause, Long> found) {
        long leftMs = certificate.untilMs - nowMs;
        long days = Math.floorDiv(leftMs, DAY_MS);
        for (Warning warning : WARNINGS) {
            long aheadMs =
                    Math.min(
                            warning.days * DAY_MS,
                            certificate.lifetimeMs / warning.lifetimeDivisor);
            if (leftMs < aheadMs && days >= -EXPIRED_DAYS_MAX) {
                found.merge(new Cause(warning.alarm, node), Math.max(0, days), Math::min);
            }
        }
    }
}
