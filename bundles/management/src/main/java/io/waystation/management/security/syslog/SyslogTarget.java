package io.waystation.management.security.syslog;

import io.waystation.controller.DocumentType;
import io.waystation.controller.KeyValues;
import io.waystation.internal.tls.TlsIdentity;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.StoredDocument;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

import javax.net.ssl.SSLSocketFactory;

/**
 * The cluster's syslog receiver, as it is stored. Immutable.
 *
 * @param generation names the positions that apply; a new one starts from the oldest record
 * @param clientKey the PEM key of the client certificate; empty if there is none, or if this node
 *     cannot decrypt it
 */
record SyslogTarget(SyslogSettings settings, String generation, String clientKey) {

    private record Document(SyslogSettings settings, String generation) {}

    private static final StoredDocument<Document> DOCUMENT =
            new StoredDocument<>(DocumentType.SYSLOG_TARGET, Document.class);

    /** Separate from the settings, so that a node that cannot decrypt it still raises the alarm. */
    private static final StoredDocument<String> KEY =
            new StoredDocument<>(DocumentType.SYSLOG_KEY, String.class);

    static boolean isIn(KeyValues shared) {
        return DOCUMENT.isIn(shared);
    }

    static Optional<SyslogTarget> in(KeyValues shared) {
        return DOCUMENT.read(shared)
                .map(stored ->
                        new SyslogTarget(
                                stored.settings(),
                                stored.generation(),
                                KEY.read(shared).orElse("")));
    }

    Map<String, String> changes() {
        Map<String, String> changes =
                new HashMap<>(DOCUMENT.changes(new Document(settings, generation)));
        changes.putAll(clientKey.isEmpty() ? KEY.removal() : KEY.changes(clientKey));
        return changes;
    }

    SSLSocketFactory sockets(Outbound outbound) {
        if (!settings.clientCertificate().isEmpty() && clientKey.isEmpty()) {
            throw Reason.FAILED
                    .because(
                            "SYSLOG_KEY_UNREADABLE",
                            "This node cannot read the key of the syslog client certificate")
                    .at("clientCertificate");
        }
        try {
            Optional<TlsIdentity> identity =
                    Optional.of(clientKey)
                            .filter(key -> !key.isEmpty())
                            .map(key -> TlsIdentity.parse(key + settings.clientCertificate()));
            return outbound.tls(settings.authorities(), identity).getSocketFactory();
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, Text.of(e), e);
        }
    }

    /** Omits the key. */
    @Override
    public String toString() {
        return settings.summary();
    }
}
