package io.waystation.jmstests.failover;

import static io.waystation.system.server.NodeKind.PROCESS;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.drill.cluster.ClusterPlan;
import io.waystation.drill.cluster.SiteLayout;
import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.drill.TestCluster;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import javax.jms.JMSConsumer;
import javax.jms.JMSContext;
import javax.jms.Queue;

/** Tests one JMS connection across a switchover, the loss of a site and that site's recovery. */
@Tag("full")
@Tag("jms")
class SiteFailoverTest {
    private static final String LARGE = "x".repeat(5 << 20);

    @Test
    void aConnectionFollowsThePrimaryAndALostMessageIsRepublished() throws Exception {
        try (TestCluster sites =
                        new TestCluster(
                                        PROCESS,
                                        new ClusterPlan(
                                                1, 1, ClusterPlan.SINGLE, Map.of(), SiteLayout.TWO))
                                .start();
                JMSContext context = new WaystationConnectionFactory(sites.url()).createContext()) {
            Queue queue = context.createQueue("orders");
            context.createProducer().send(queue, "mirrored");
            JMSContext straddling = context.createContext(JMSContext.SESSION_TRANSACTED);
            straddling.createProducer().send(queue, "staged" + LARGE);
            straddling.createProducer().send(queue, "staged too" + LARGE);
            sites.command("a1", "dr", "switchover", "--to=b", "--yes");
            sites.cluster().kill("a1");
            straddling.commit();
            straddling.close();
            context.createProducer().send(queue, "lost");
            context.createProducer().send(queue, LARGE);
            try (JMSContext transacted = context.createContext(JMSContext.SESSION_TRANSACTED)) {
                transacted.createProducer().send(queue, "rolled back" + LARGE);
                transacted.rollback();
            }
            Queue drafts = context.createQueue("drafts");
            context.createProducer().send(drafts, "purged");
            sites.command("b1", "jms", "purge", "drafts", "--yes");
            sites.cluster().kill("b1");
            sites.cluster().restart("a1", TestCluster.LIMIT);
            sites.command("a1", "dr", "failover", "--to=a", "--yes");
            context.createProducer().send(queue, "later");

            JMSConsumer consumer = context.createConsumer(queue);
            for (String body : List.of("mirrored", "later")) {
                assertEquals(
                        body, consumer.receiveBody(String.class, TestCluster.LIMIT.toMillis()));
            }
            sites.cluster().start(TestCluster.LIMIT);
            String quarantine = sites.command("b1", "quarantine", "list", "--json");
            String id = quarantine.replaceFirst("(?s).*?\"id\":\"([^\"]+).*", "$1");
            String others = sites.command("b1", "quarantine", "republish", id);
            assertTrue(others.contains("republish with --jms"), others);
            sites.command("b1", "quarantine", "republish", id, "--jms");
            String repeated = sites.command("b1", "quarantine", "republish", id, "--jms");
            assertTrue(repeated.contains("stored already"), repeated);
            assertTrue(repeated.contains("stays purged"), repeated);
            JMSConsumer reader = context.createConsumer(drafts);
            context.createProducer().send(drafts, "new");
            assertEquals("new", reader.receiveBody(String.class, TestCluster.LIMIT.toMillis()));
            sites.command("a1", "undelete", "jms-queue", "drafts");
            assertEquals("purged", reader.receiveBody(String.class, TestCluster.LIMIT.toMillis()));
            context.createProducer().send(queue, "last");
            for (String body :
                    List.of("staged" + LARGE, "staged too" + LARGE, "lost", LARGE, "last")) {
                assertTrue(
                        body.equals(
                                consumer.receiveBody(String.class, TestCluster.LIMIT.toMillis())),
                        () -> body.substring(0, 4));
            }
        }
    }
}
