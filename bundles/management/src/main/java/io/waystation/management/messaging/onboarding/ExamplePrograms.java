package io.waystation.management.messaging.onboarding;

import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.cluster.plugin.Plugins;
import io.waystation.management.cluster.settings.ExternalNameServers;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.feature.LocalNode;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.StoredCertificates;
import io.waystation.management.security.tls.TlsActions;

import java.util.Map;

/**
 * Writes programs for the cluster's current addresses and TLS settings. Thread-safe; calls block.
 */
public final class ExamplePrograms {
    private final Cluster cluster;
    private final Plugins plugins;
    private final TlsActions tls;
    private final KeyValueCache store;
    private final ExternalNameServers externalNameServers;
    private final LocalNode self;

    public ExamplePrograms(
            Cluster cluster,
            Plugins plugins,
            TlsActions tls,
            KeyValueCache store,
            ExternalNameServers externalNameServers,
            LocalNode self) {
        this.self = self;
        this.externalNameServers = externalNameServers;
        this.cluster = cluster;
        this.plugins = plugins;
        this.tls = tls;
        this.store = store;
    }

    ExampleProgram write(Application application, String secretKey) {
        application.check();
        Application.Client client = application.client();
        TlsStatus status = tls.status();
        boolean usesTls = TlsPolicy.parse(status.mode()) != TlsPolicy.DISABLED;
        boolean needsCertificate =
                StoredCertificates.mode(store.current().values()) == CertificateMode.REQUIRED;
        if (needsCertificate && client == Application.Client.GRPC) {
            throw Reason.CONFLICT.because(
                    "APPLICATION_GRPC_CERTIFICATE",
                    "The cluster requires client certificates, which RocketMQ's gRPC client for"
                            + " Java cannot present");
        }
        String endpoints =
                ClientEndpoints.of(client, cluster.nameServers(), self.addresses(), plugins::ports);
        Map<String, String> external = externalNameServers.byNode();
        String note = "";
        if (!external.isEmpty()) {
            note =
                    (client.usesPython() ? "#" : "//")
                            + " Inside the nodes' network, connect to "
                            + endpoints
                            + " instead.\n";
            endpoints =
                    ClientEndpoints.of(
                            client, ExternalNameServers.join(external), external, plugins::ports);
        }
        String code =
                new ProgramTemplate(client)
                        .fill(
                                Map.of(
                                        "send",
                                        application.sends(),
                                        "receive",
                                        application.receives(),
                                        "tls",
                                        usesTls,
                                        "certificate",
                                        needsCertificate,
                                        "plain",
                                        !usesTls,
                                        "ip",
                                        usesTls && endpoints.matches("[0-9.:,]+")),
                                Map.of(
                                        "name",
                                        application.name(),
                                        "secretKey",
                                        secretKey,
                                        "destination",
                                        application.destination(),
                                        "endpoints",
                                        endpoints,
                                        "failoverUrl",
                                        ClientEndpoints.failoverUrl(endpoints, usesTls),
                                        "tls",
                                        Boolean.toString(usesTls)));
        return new ExampleProgram(
                application.name(), secretKey, note + code, usesTls ? status.trustPem() : "");
    }
}
