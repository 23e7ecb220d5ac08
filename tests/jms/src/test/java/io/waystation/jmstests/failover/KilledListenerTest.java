package io.waystation.jmstests.failover;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.Waystation;
import io.waystation.drill.cluster.FreePorts;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;
import io.waystation.system.server.HaProxy;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsCommand;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.net.TlsOptions;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Random;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;

/** Kills a listener application whose acknowledgements do not wait for their commits. */
@Tag("full")
@Tag("jms")
class KilledListenerTest {
    /** With four cases of two applications each, this makes 200 kills. */
    private static final int KILLS = Integer.getInteger("kills", 25);

    /** The application does not reach the end of this backlog before it is killed. */
    private static final int BACKLOG = 20_000;

    private final Random random = new Random(1);
    @TempDir private Path directory;
    private Admin admin;

    @ParameterizedTest(name = "TLS: {0}, HAProxy: {1}")
    @CsvSource({"false, false", "true, false", "false, true", "true, true"})
    void losesNothingAndRepeatsOnlyTheMessageInProgress(boolean usesTls, boolean usesProxy)
            throws Exception {
        int port = usesProxy ? FreePorts.allocate(1) : 0;
        Map<String, String> settings = Map.of("broker.advertisedPort", Integer.toString(port));
        try (TestCluster cluster = TestCluster.standalone(PROCESS, settings).start();
                var _ = usesProxy ? proxy(port, cluster.writableMaster().broker()) : null) {
            String url = cluster.url();
            ClientOptions options = ClientOptions.of(cluster.cluster().nameServers());
            if (usesTls) {
                cluster.setUpAdministrator();
                cluster.commandAsAdministrator("tls", "mode", "enforcing");
                String authority = cluster.commandAsAdministrator("tls", "ca");
                Path trust = Files.writeString(directory.resolve("ca.pem"), authority);
                url += "?trustStore=" + trust;
                options = options.tls(TlsOptions.trusting(trust));
            }
            try (Waystation client = Waystation.connect(options);
                    JMSContext context =
                            new WaystationConnectionFactory(url)
                                    .createContext(JMSContext.SESSION_TRANSACTED)) {
                admin = client.admin();
                run(context, url, "PLAIN", "");
                run(context, url, "FORWARDED", "OUT");
            }
        }
    }

    private void run(JMSContext context, String url, String in, String out) throws IOException {
        BitSet completed = new BitSet();
        BitSet seen = new BitSet();
        int sent = 0;
        for (int kill = 0; kill < KILLS; kill++) {
            for (; sent < seen.cardinality() + BACKLOG; sent++) {
                context.createProducer().send(context.createQueue(in), Integer.toString(sent));
            }
            context.commit();
            List<Integer> numbers = runAndKill(url, in, out);
            assertEquals(List.of(), numbers.stream().filter(completed::get).toList(), "repeated");
            numbers.forEach(seen::set);
            numbers.subList(0, numbers.size() - 1).forEach(completed::set);
        }
        List<Integer> rest = drain(context, in);
        assertEquals(List.of(), rest.stream().filter(completed::get).toList(), "repeated");

        BitSet lost = new BitSet();
        lost.set(0, sent);
        rest.forEach(lost::clear);
        (out.isEmpty() ? seen.stream().boxed().toList() : drain(context, out)).forEach(lost::clear);
        assertEquals(new BitSet(), lost, "lost");
    }

    private List<Integer> runAndKill(String url, String in, String out) throws IOException {
        try (ListenerProcess application =
                new ListenerProcess(directory.resolve("notes"), url, in, out)) {
            ConditionFactory await =
                    Awaitility.await().atMost(TestCluster.LIMIT).pollInterval(Duration.ofMillis(2));
            await.until(application::hasSecondSocket);
            long count = application.count() + 500 + random.nextInt(2_000);
            await.until(() -> application.count() >= count);
            return application.kill();
        }
    }

    /** Receives until the master has also returned what the killed applications held. */
    private List<Integer> drain(JMSContext context, String queue) {
        List<Integer> numbers = new ArrayList<>();
        try (JMSConsumer consumer = context.createConsumer(context.createQueue(queue))) {
            Awaitility.await()
                    .atMost(TestCluster.LIMIT)
                    .pollInSameThread()
                    .until(() -> {
                        for (String text;
                                (text = consumer.receiveBodyNoWait(String.class)) != null; ) {
                            numbers.add(Integer.valueOf(text));
                        }
                        context.commit();
                        return depthOf(queue) == 0;
                    });
        }
        return numbers;
    }

    private long depthOf(String queue) {
        JmsFields request = new JmsFields().with(JmsField.DESTINATION, JmsAddress.queue(queue));
        JmsFields listing = admin.jms(JmsCommand.LIST_DESTINATIONS, request);
        return (Long) listing.get(JmsField.ITEMS).getFirst().get(JmsField.PROPERTIES).get("depth");
    }

    private HaProxy proxy(int port, String target) throws IOException {
        return new HaProxy(
                directory.resolve("proxy"),
                """
                listen broker
                    bind 127.0.0.1:%d
                    server node %s check
                """
                        .formatted(port, target));
    }
}
