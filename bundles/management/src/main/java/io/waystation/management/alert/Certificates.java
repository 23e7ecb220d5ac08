package io.waystation.management.alert;

import io.waystation.controller.KeyValues;
import io.waystation.management.alert.Alarm.Cause;
import io.waystation.management.alert.Alarm.Kind;
import io.waystation.management.state.KeyValueCache;
import io.waystation.spi.tls.CertificateInfo;
import io.waystation.spi.tls.TlsStatus;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The earliest certificate expiry of each node, shared by all consoles. Stateless. */
public final class Certificates {

    private static final String KEY = "certificate.";
    private static final long DAYS_MAX = 30;
    private static final long URGENT_DAYS_MAX = 7;

    /** After so long the node is taken for gone: others are not told that it is. */
    private static final long OVER_DAYS_MAX = 30;

    private Certificates() {}

    /** Records the expiry of every node that has reported, with or without a console. */
    public static void note(KeyValueCache shared, TlsStatus status) {
        for (TlsStatus.NodeCertificates node : status.nodes()) {
            note(
                    shared,
                    node.node(),
                    node.certificates().stream()
                            .mapToLong(CertificateInfo::expiresMs)
                            .min()
                            .orElse(0));
        }
    }

    /**
     * To be called again and again.
     *
     * @param untilMs ms since 1970; 0: the node has none
     */
    public static void note(KeyValueCache shared, String node, long untilMs) {
        Map<String, String> wanted = Map.of(KEY + node, untilMs == 0 ? "" : Long.toString(untilMs));
        if (!isSo(shared.now(), wanted)) {
            shared.changeAtLeastHere(seen -> isSo(seen, wanted) ? Map.of() : wanted);
        }
    }

    private static boolean isSo(KeyValues seen, Map<String, String> wanted) {
        return wanted.entrySet().stream()
                .allMatch(
                        each ->
                                each.getValue()
                                        .equals(seen.values().getOrDefault(each.getKey(), "")));
    }

    /**
     * @return the nodes whose certificate is about to end or has ended, with the days that are left
     */
    public static Map<Cause, Long> find(KeyValues shared, long nowMs) {
        Map<Cause, Long> found = new HashMap<>();
        shared.values()
                .forEach(
                        (key, text) -> {
                            if (key.startsWith(KEY)) {
                                String node = key.substring(KEY.length());
                                long leftMs = Long.parseLong(text) - nowMs;
                                long days = Math.floorDiv(leftMs, TimeUnit.DAYS.toMillis(1));
                                if (days < DAYS_MAX && days >= -OVER_DAYS_MAX) {
                                    long left = Math.max(0, days);
                                    found.put(new Cause(Kind.CERTIFICATE_ENDS, node), left);
                                    if (days < URGENT_DAYS_MAX) {
                                        found.put(new Cause(Kind.CERTIFICATE_URGENT, node), left);
                                    }
                                }
                            }
                        });
        return found;
    }
}
