package io.waystation.jmstests.benchmark;

import io.waystation.system.server.PeerProcess;

import org.apache.activemq.artemis.core.config.ClusterConnectionConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.config.ha.ReplicaPolicyConfiguration;
import org.apache.activemq.artemis.core.config.ha.ReplicatedPolicyConfiguration;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.io.aio.AIOSequentialFileFactory;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ActiveMQServers;
import org.apache.activemq.artemis.core.server.JournalType;
import org.awaitility.Awaitility;

import java.time.Duration;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;

/** The program of an {@link PeerProcess}: a broker with fsync, tuned as its manual advises. */
final class ArtemisBroker {
    /** An embedded broker logs four audit records per message. The distribution turns them off. */
    private static final Logger AUDIT = Logger.getLogger("org.apache.activemq.audit");

    private static final JournalType JOURNAL =
            JournalType.valueOf(System.getProperty("journal", "NIO"));
    private static final int BUFFER_TIMEOUT_NS = Integer.getInteger("bufferTimeoutNs", 150_000);
    private static final boolean IS_PRIMARY = Boolean.getBoolean("primary");

    /** The URL of the primary, if this broker is the backup of a replicated pair. */
    private static final String BACKUP_OF = System.getProperty("backupOf", "");

    private static final String ACCEPTOR_OPTIONS =
            "?supportAdvisory=false&amqpDuplicateDetection=false&anycastPrefix=/queue/";

    private ArtemisBroker() {}

    public static void main(String[] arguments) throws Exception {
        AUDIT.setLevel(Level.parse(System.getProperty("audit", "OFF")));
        if (JOURNAL == JournalType.ASYNCIO && !AIOSequentialFileFactory.isSupported()) {
            // Artemis would fall back to NIO, and the result would bear the wrong name.
            throw new IllegalStateException("The ASYNCIO journal needs libaio.so.1");
        }
        Configuration settings =
                new ConfigurationImpl()
                        .setSecurityEnabled(false)
                        .setJMXManagementEnabled(false)
                        .setMaxDiskUsage(-1)
                        .setJournalType(JOURNAL)
                        .setJournalPoolFiles(-1)
                        .setJournalBufferTimeout_NIO(BUFFER_TIMEOUT_NS)
                        .setJournalBufferTimeout_AIO(BUFFER_TIMEOUT_NS)
                        .addAcceptorConfiguration("tcp", arguments[0] + ACCEPTOR_OPTIONS);
        if (IS_PRIMARY || !BACKUP_OF.isEmpty()) {
            replicate(settings, arguments[0]);
        }
        ActiveMQServer server = ActiveMQServers.newActiveMQServer(settings);
        server.start();
        if (!BACKUP_OF.isEmpty()) {
            Awaitility.await("the primary's journal")
                    .atMost(Duration.ofMinutes(1))
                    .until(server::isReplicaSync);
        }
        System.out.println("READY");
        // Blocks until the parent exits and closes standard input.
        System.in.readAllBytes();
        System.exit(0);
    }

    private static void replicate(Configuration settings, String url) throws Exception {
        var cluster = new ClusterConnectionConfiguration().setName("pair").setConnectorName("self");
        settings.addConnectorConfiguration("self", url).addClusterConfiguration(cluster);
        if (IS_PRIMARY) {
            cluster.setStaticConnectors(List.of());
            settings.setHAPolicyConfiguration(new ReplicatedPolicyConfiguration());
        } else {
            cluster.setStaticConnectors(List.of("primary"));
            settings.addConnectorConfiguration("primary", BACKUP_OF)
                    .setHAPolicyConfiguration(new ReplicaPolicyConfiguration());
        }
    }
}
