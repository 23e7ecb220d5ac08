package io.waystation.internal.settings.catalog;

import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Choice;
import io.waystation.spi.settings.ValueType.FilePath;
import io.waystation.spi.settings.ValueType.Text;

import java.util.List;

/** The settings for a node's TLS mode and certificates. */
final class TlsSettings {
    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "tls.mode",
                            new Choice(List.of("disabled", "permissive", "enforcing")),
                            "disabled",
                            "Minimum TLS mode of this node's client and name-server ports:"
                                + " permissive accepts TLS and plaintext, enforcing only TLS. Both"
                                + " encrypt the traffic between nodes. 'waystation tls mode' sets a"
                                + " stricter mode for the whole cluster without a restart."),
                    Setting.node(
                            "tls.hosts",
                            new Text(),
                            "",
                            "Additional host names and IP addresses for the certificate that the"
                                    + " cluster CA issues to this node, separated by commas."),
                    Setting.node(
                            "tls.certificate",
                            new FilePath(),
                            "",
                            "This node's certificate chain (PEM) or key store (PKCS #12 or JKS),"
                                + " relative to the node's home. It is reloaded when it changes. If"
                                + " empty, the cluster CA issues a certificate."),
                    Setting.node(
                            "tls.key",
                            new FilePath(),
                            "",
                            "PEM file with the private key of tls.certificate. If empty, the key"
                                    + " must be in that file."),
                    Setting.node(
                            "tls.passwordFile",
                            new FilePath(),
                            "",
                            "File whose first line is the password of tls.certificate or tls.key."),
                    Setting.node(
                            "tls.trust",
                            new FilePath(),
                            "",
                            "PEM file with the authorities that issue the nodes' certificates. If"
                                + " tls.certificate is also set, this node refuses nodes with any"
                                + " other certificate."));

    private TlsSettings() {}
}
