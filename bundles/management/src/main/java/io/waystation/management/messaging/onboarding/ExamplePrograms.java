package io.waystation.management.messaging.onboarding;

import io.waystation.internal.tls.TlsPolicy;
import io.waystation.internal.tls.TlsStatus;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.state.KeyValueCache;
import io.waystation.management.messaging.onboarding.ClientAddress.Client;
import io.waystation.management.security.certificate.CertificateMode;
import io.waystation.management.security.certificate.StoredCertificates;
import io.waystation.management.security.tls.TlsActions;

import java.util.Locale;
import java.util.Map;

/**
 * Writes programs for the cluster's current addresses and TLS settings. Thread-safe; calls block.
 */
public final class ExamplePrograms {
    private final ClientAddresses addresses;
    private final TlsActions tls;
    private final KeyValueCache store;

    public ExamplePrograms(ClientAddresses addresses, TlsActions tls, KeyValueCache store) {
        this.addresses = addresses;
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
        ClientAddresses.Networks networks = addresses.read();
        String internal = endpointsOf(client, networks.internal());
        String endpoints = endpointsOf(client, networks.external());
        String note =
                endpoints.equals(internal)
                        ? ""
                        : (client.usesPython() ? "#" : "//")
                                + " Inside the nodes' network, connect to "
                                + internal
                                + " instead.\n";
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
                                        networks.external().addressOf(Client.OPENWIRE),
                                        "tls",
                                        Boolean.toString(usesTls)));
        return new ExampleProgram(
                application.name(), secretKey, note + code, usesTls ? status.trustPem() : "");
    }

    /** Returns the list of endpoints around which a program builds its client's address. */
    private static String endpointsOf(Application.Client client, ClientEndpoints network) {
        String endpoints =
                switch (client) {
                    case ROCKETMQ -> network.addressOf(Client.ROCKETMQ);
                    case GRPC -> network.addressOf(Client.GRPC);
                    case JMS, SOFAMQ -> String.join(",", network.of(Client.JMS));
                    case OPENWIRE, AMQP, STOMP ->
                            String.join(",", network.of(Client.valueOf(client.name())));
                };
        if (endpoints.isEmpty() && client == Application.Client.GRPC) {
            throw Reason.CONFLICT.because(
                    "APPLICATION_NO_GRPC",
                    "No node listens for gRPC clients. Cluster > Plugins shows why");
        } else if (endpoints.isEmpty()) {
            throw Reason.CONFLICT.because(
                    "APPLICATION_NO_PLUGIN",
                    "No node listens for such clients. Install or check the plugin {0}"
                            + " under Cluster > Plugins",
                    "protocol-" + client.name().toLowerCase(Locale.ROOT));
        }
        return endpoints;
    }
}
