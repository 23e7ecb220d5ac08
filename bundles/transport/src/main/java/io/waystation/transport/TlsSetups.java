package io.waystation.transport;

import io.waystation.internal.tls.CertificateIssuer;
import io.waystation.internal.tls.TlsFiles;
import io.waystation.internal.tls.TlsPolicy;
import io.waystation.spi.NodeId;
import io.waystation.transport.tls.TlsSetup;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Builds the configuration of the TLS service from the node's settings. */
final class TlsSetups {
    private static final Logger LOG = LoggerFactory.getLogger(TlsSetups.class);

    private TlsSetups() {}

    static TlsSetup of(TransportComponent.Settings settings) {
        Path data = Path.of(settings.data_folder());
        Path certificate = inHome(data, settings.tls_certificate());
        String advertised =
                settings.advertised_address().isEmpty()
                        ? settings.bind_address()
                        : settings.advertised_address();
        return new TlsSetup(
                new NodeId(settings.node_id()),
                settings.cluster_nodes().length == 0,
                data.resolve("tls"),
                TlsPolicy.parse(settings.tls_mode()),
                certificate == null
                        ? null
                        : new TlsFiles(
                                certificate,
                                inHome(data, settings.tls_key()),
                                inHome(data, settings.tls_passwordFile())),
                inHome(data, settings.tls_trust()),
                () -> hosts(settings),
                certifiable(List.of(advertised, settings.external_address())),
                certifiable(listed(settings)));
    }

    private static @Nullable Path inHome(Path data, String path) {
        return path.isEmpty() ? null : data.resolveSibling(path);
    }

    private static Set<String> hosts(TransportComponent.Settings settings) {
        List<String> candidates =
                new ArrayList<>(
                        List.of(
                                "localhost",
                                "127.0.0.1",
                                "::1",
                                settings.external_address(),
                                settings.advertised_address(),
                                settings.bind_address(),
                                settings.console_address()));
        candidates.addAll(listed(settings));
        for (String node : settings.cluster_nodes()) {
            if (node.startsWith(settings.node_id() + "@")) {
                candidates.add(node.substring(node.indexOf('@') + 1, node.lastIndexOf(':')));
            }
        }
        for (String candidate : candidates) {
            if (candidate.replaceFirst("%.*", "").contains("_")) {
                LOG.warn(
                        "A certificate cannot name {}, because of its underscore: clients must use"
                                + " another name",
                        candidate);
            }
        }
        return certifiable(candidates);
    }

    private static List<String> listed(TransportComponent.Settings settings) {
        return List.of(settings.tls_hosts().split("[,;\\s]+", -1));
    }

    private static Set<String> certifiable(List<String> candidates) {
        Set<String> hosts = new TreeSet<>();
        candidates.forEach(each -> CertificateIssuer.certifiable(each).ifPresent(hosts::add));
        return hosts;
    }
}
