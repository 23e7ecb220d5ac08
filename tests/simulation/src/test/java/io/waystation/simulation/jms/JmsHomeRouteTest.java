package io.waystation.simulation.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.ManagementException;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.messaging.jms.JmsCalls;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.simulation.embedded.EmbeddedCluster;
import io.waystation.simulation.embedded.EmbeddedCluster.Shape;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsFields;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** JMS management while a name server does not know the JMS home group, as in a new cluster. */
@Execution(ExecutionMode.CONCURRENT)
final class JmsHomeRouteTest {
    @Test
    void aCommandWaitsForTheRoute(@TempDir Path directory) throws Exception {
        AtomicInteger lookups = new AtomicInteger();
        try (LocalNameServer empty = new LocalNameServer();
                EmbeddedCluster node =
                        new EmbeddedCluster(directory, Shape.STANDALONE, 1, Map.of());
                Cluster cluster =
                        connect(() ->
                                lookups.incrementAndGet() <= 2
                                        ? empty.endpoint()
                                        : node.nameServerOf("n1").endpoint())) {
            assertEquals(List.of(), listDestinations(cluster));
        }
    }

    @Test
    void theErrorNamesTheCauseInsteadOfAnInternalTopic() {
        try (LocalNameServer empty = new LocalNameServer();
                Cluster cluster = connect(empty::endpoint)) {
            assertEquals(
                    "No broker group serves JMS at present. 'waystation cluster check' shows the"
                            + " cause",
                    assertThrows(ManagementException.class, () -> listDestinations(cluster))
                            .getMessage());
        }
    }

    private static List<JmsFields> listDestinations(Cluster cluster) {
        return new JmsCalls(cluster).list(JmsCommand.LIST_DESTINATIONS, new JmsFields());
    }

    private static Cluster connect(Supplier<String> nameServers) {
        return new Cluster(
                nameServers, Optional::empty, NodeTls.disabled(), ClientCertificates.off());
    }
}
