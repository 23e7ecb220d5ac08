package io.waystation.management.security.certificate;

import io.waystation.controller.KeyValues;
import io.waystation.internal.alarm.NodeAlarmSource;
import io.waystation.spi.alarm.ReplicaAlarm;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports client certificates that are on while TLS is disabled. The actions refuse that
 * combination, but paired sites share only the certificate mode, and {@code tls.mode} can be
 * removed from a node's settings. Thread-safe.
 */
public record TlsDisabledAlarm(Supplier<KeyValues> shared, BooleanSupplier isTlsEnabled)
        implements NodeAlarmSource {

    @Override
    public List<ReplicaAlarm> alarms() {
        CertificateMode mode = StoredCertificates.mode(shared.get().values());
        if (mode == CertificateMode.OFF || isTlsEnabled.getAsBoolean()) {
            return List.of();
        }
        String effect =
                mode == CertificateMode.REQUIRED
                        ? "it refuses all clients, including the console"
                        : "no client can present one";
        return List.of(
                new ReplicaAlarm(
                        "CLIENT_CERTIFICATES_NEED_TLS",
                        "",
                        0,
                        "Client certificates are "
                                + mode.label()
                                + ", but TLS is disabled on this node, so "
                                + effect
                                + ". Set this site's TLS mode to permissive or enforcing"));
    }
}
