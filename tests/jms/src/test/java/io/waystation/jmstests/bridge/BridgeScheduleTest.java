package io.waystation.jmstests.bridge;

import static io.waystation.jmstests.bridge.BridgeAdmin.assertRefused;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.activemq.advisory.AdvisoryBroker;
import org.apache.activemq.broker.Broker;
import org.apache.activemq.broker.BrokerService;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

import javax.jms.DeliveryMode;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;
import javax.jms.Queue;

/** Tests the move of scheduled messages. */
@Tag("full")
@Tag("migration")
final class BridgeScheduleTest extends ClassicFixture {
    private static final long HOUR_MS = 3_600_000;

    /** Just long enough for the bridge to take a job. */
    private static final long SOON_MS = 35_000;

    /** The test's connection then looks like that of a sender which has left, and may return. */
    private void startWithAbsentSender(Consumer<BrokerService> setUp) throws Exception {
        startClassic(setUp);
        Broker advisor = classic.service.getBroker().getAdaptor(AdvisoryBroker.class);
        ((AdvisoryBroker) advisor).getAdvisoryConnections().clear();
    }

    private Message job(String text, long delayMs) throws JMSException {
        Message message = theirs.session.createTextMessage(text);
        message.setLongProperty("AMQ_SCHEDULED_DELAY", delayMs);
        return message;
    }

    private void declareVirtualTopics() {
        route("old.virtual", "copy", "topic://VirtualTopic.>", "queue://Consumer.*.{name}");
    }

    private int jobsAtClassic() throws Exception {
        return classic.service.getJobSchedulerStore().getJobScheduler("JMS").getAllJobs().size();
    }

    @Test
    void theyMoveWithTheirDueTimeAndArriveOnceEvenIfTheyAlsoFire() throws Exception {
        startWithAbsentSender(_ -> {});
        String topic = "VirtualTopic.Later";
        String consumerQueue = "Consumer.A." + topic;
        classic.createQueue(consumerQueue);
        declareVirtualTopics();
        bridge("all", "INBOUND", ">");
        awaitQueue("all", consumerQueue, "depth", 0);

        long sentMs = System.currentTimeMillis();
        Message removed = job("removed", SOON_MS);
        theirs.producer.send(
                theirs.session.createQueue("REMOVED"),
                removed,
                DeliveryMode.PERSISTENT,
                4,
                HOUR_MS);
        theirs.producer.setDisableMessageTimestamp(true);
        theirs.send("UNDATED", job("undated", SOON_MS));
        theirs.producer.setDisableMessageTimestamp(false);
        theirs.send("SOON", job("soon", 1_000));
        admin.await("all", "moved", 3);
        admin.await("all", "scheduled", 0);
        assertEquals(0, jobsAtClassic());
        assertEquals("soon", ours.text("SOON"));

        // As if the master had been killed between the store and the removal.
        classic.denied.add("REMOVE");
        theirs.producer.send(theirs.session.createTopic(topic), job("fires", SOON_MS));
        admin.await("all", "moved", 4);
        admin.control("all", "pause");
        admin.control("all", "resume");
        assertEquals(1, jobsAtClassic());

        Message first = ours.receive("REMOVED");
        assertEquals(removed.getJMSTimestamp() + SOON_MS, first.getJMSDeliveryTime());
        assertEquals(first.getJMSDeliveryTime() + HOUR_MS, first.getJMSExpiration());
        long lateMs = ours.receive("UNDATED").getJMSDeliveryTime() - sentMs - SOON_MS;
        assertTrue(lateMs >= 0 && lateMs < 5_000, "" + lateMs);
        assertEquals("fires", ours.text(consumerQueue));
        admin.await("all", "scheduled", 0);
        assertEquals(0, jobsAtClassic());
        for (String queue : List.of(consumerQueue, "REMOVED", "UNDATED", "SOON")) {
            expectNoMore(theirs, queue, ours);
        }
        classic.denied.clear();
        delete("all");
    }

    @Test
    void thoseThatCannotMoveAreShownAndPreventTheDeletion() throws Exception {
        startWithAbsentSender(_ -> {});
        Message periodic = job("periodic", HOUR_MS);
        periodic.setIntProperty("AMQ_SCHEDULED_REPEAT", 3);
        theirs.send("J.PERIODIC", periodic);
        theirs.send("UNRELATED", job("unrelated", HOUR_MS));
        theirs.producer.send(
                theirs.session.createQueue("J.HIDDEN"),
                job("hidden", HOUR_MS),
                DeliveryMode.PERSISTENT,
                4,
                1);
        bridge("in", "INBOUND", "J.>");
        JsonNode status =
                admin.await("in", "problem", ".*periodic or cron schedules for J.PERIODIC.*");
        assertEquals(1, status.path("scheduled").asInt());
        assertEquals(1, status.path("depth").asInt());
        assertRefused("periodic or cron", () -> delete("in"));
        assertRefused("that it does not show (1)", () -> delete("in"));
        assertEquals(3, jobsAtClassic());

        classic.denied.add("write ActiveMQ.Scheduler.Management");
        assertEquals(-1, admin.await("in", "scheduled", -1).path("depth").asInt());
        assertRefused("scheduled messages at old are unknown", () -> delete("in"));
    }

    @Test
    void thoseOfATopicWaitForItsRoutesAndItsLastSubscriber() throws Exception {
        startWithAbsentSender(_ -> {});
        MessageConsumer subscriber =
                theirs.session.createConsumer(theirs.session.createTopic("NEWS"));
        theirs.producer.send(theirs.session.createTopic("NEWS"), job("news", HOUR_MS));
        topicBridge("in", "INBOUND", "NEWS");
        admin.await("in", "problem", ".*topic NEWS stay at old, because its routes are unknown.*");
        declareVirtualTopics();
        admin.await("in", "problem", "The scheduled messages for NEWS stay at old.*");
        assertRefused("old has scheduled messages for NEWS", () -> delete("in"));
        subscriber.close();
        admin.await("in", "moved", 1);
        admin.await("in", "scheduled", 0);
        delete("in");
        assertEquals(1, admin.api().get("/jms/topics/NEWS").path("scheduled").asInt());

        topicBridge("out", "OUTBOUND", "NEWS");
        admin.await("out", "scheduled", 1);
        assertRefused("Waystation has scheduled messages for NEWS", () -> delete("out"));
    }

    @Test
    void goingBackWaitsForThemAndABrokerWithoutASchedulerHasNone() throws Exception {
        startWithAbsentSender(service -> service.setSchedulerSupport(false));
        bridge("in", "INBOUND", "K.>");
        admin.await("in", "scheduled", 0);
        delete("in");

        ours.producer.setDeliveryDelay(HOUR_MS);
        ours.send("K.LATER", "later");
        JsonNode status = bridge("out", "OUTBOUND", "K.>");
        assertEquals(1, status.path("scheduled").asInt());
        assertEquals(1, status.path("depth").asInt());
        assertRefused("Waystation has scheduled messages for K.LATER", () -> delete("out"));
    }

    @Test
    void thoseThatShareAnIdStayBecauseARemovalCouldTakeTheOther() throws Exception {
        startWithAbsentSender(_ -> {});
        ClassicBroker.restartJobNumbers();
        theirs.send("UNBRIDGED", job("first", HOUR_MS));
        ClassicBroker.restartJobNumbers();
        theirs.send("L.TWIN", job("second", 2 * HOUR_MS));
        theirs.send("L.LAST", job("last", 3 * HOUR_MS));
        bridge("in", "INBOUND", "L.>");
        awaitScheduledIn("L.LAST");
        String jobs = admin.api().get("/jms/scheduled").toString();
        assertFalse(jobs.contains("L.TWIN"), () -> jobs);
        admin.await("in", "problem", ".*for L.TWIN stay at old.*same id.*");
        assertEquals(2, jobsAtClassic());
    }

    @Test
    void oneStaysWhileItsSenderIsConnected() throws Exception {
        startClassic(_ -> {});
        theirs.send("R.STAYING", job("staying", HOUR_MS));
        try (Application leaving = new Application(classic.factory().createConnection())) {
            leaving.send("R.LEFT", job("left", 2 * HOUR_MS));
        }
        bridge("in", "INBOUND", "R.>");
        awaitScheduledIn("R.LEFT");
        assertEquals(0, admin.depth("R.STAYING"));
        admin.await("in", "problem", ".*for R.STAYING stay at old until their sender has left.*");

        theirs.close();
        awaitScheduledIn("R.STAYING");
    }

    @Test
    void noneMovesWhileARemovalCouldTakeAHiddenOne() throws Exception {
        startWithAbsentSender(_ -> {});
        Queue twins = theirs.session.createQueue("Q.TWINS");
        ClassicBroker.restartJobNumbers();
        theirs.producer.send(twins, job("hidden", HOUR_MS), DeliveryMode.PERSISTENT, 4, 1);
        ClassicBroker.restartJobNumbers();
        theirs.producer.send(twins, job("visible", 2 * HOUR_MS));
        bridge("in", "INBOUND", "Q.>");
        admin.await(
                "in", "problem", ".*stay at old while it may have some that it does not show.*");
        assertEquals(2, jobsAtClassic());

        var scheduler = classic.service.getJobSchedulerStore().getJobScheduler("JMS");
        scheduler.remove(scheduler.getNextScheduleTime());
        admin.await("in", "moved", 1);
    }

    @Test
    void theRecordOfAJobDoesNotCoverALaterOneWithItsId() throws Exception {
        startWithAbsentSender(_ -> {});
        classic.denied.add("REMOVE");
        ClassicBroker.restartJobNumbers();
        theirs.send("P.REUSED", job("first", HOUR_MS));
        bridge("in", "INBOUND", "P.>");
        awaitScheduledIn("P.REUSED");

        // As if the master had been killed between the removal and the deletion of the record.
        admin.control("in", "pause");
        classic.service.getJobSchedulerStore().getJobScheduler("JMS").removeAllJobs();
        classic.denied.clear();
        ClassicBroker.restartJobNumbers();
        theirs.send("P.REUSED", job("second", HOUR_MS));
        theirs.send("P.LAST", job("last", 2 * HOUR_MS));
        admin.control("in", "resume");
        awaitScheduledIn("P.LAST");
        assertEquals(2, admin.depth("P.REUSED"));

        String idAtClassic =
                admin.api()
                        .get("/jms/scheduled?name=P.LAST")
                        .at("/messages/0/properties/scheduledJobId")
                        .asText();
        admin.api().post("/jms/scheduled/cancel", Map.of("jobId", idAtClassic));
        assertEquals(0, admin.depth("P.LAST"));
    }

    /** Jobs move in the order of their due times, so a late one marks the end of a pass. */
    private void awaitScheduledIn(String queue) {
        BridgeAdmin.await(
                () -> admin.api().get("/jms/scheduled").toString(), all -> all.contains(queue));
    }

    @Test
    void oneThatARouteSelectsByItsTypeStays() throws Exception {
        startWithAbsentSender(ClassicBroker.copying("M.ORDERS", "M.AUDIT", "JMSType = 'large'"));
        admin.api()
                .put(
                        "/jms/routes/activemq.M",
                        Map.of(
                                "from",
                                "queue://M.ORDERS",
                                "to",
                                List.of("queue://M.AUDIT"),
                                "mode",
                                "copy",
                                "selector",
                                "JMSType = 'large'"));
        Message large = job("large", HOUR_MS);
        large.setJMSType("large");
        theirs.send("M.ORDERS", large);
        theirs.send("M.OTHER", job("other", 2 * HOUR_MS));
        bridge("in", "INBOUND", "M.>");
        awaitScheduledIn("M.OTHER");
        assertEquals(0, admin.depth("M.ORDERS"));
        admin.await("in", "problem", ".*for M.ORDERS stay at old.*route activemq.M.*");
    }

    @Test
    void oneWhoseDestinationHasNoValidNamePreventsTheDeletion() throws Exception {
        startWithAbsentSender(_ -> {});
        theirs.send("N." + "x".repeat(300), job("long", HOUR_MS));
        bridge("all", "INBOUND", ">");
        JsonNode status = admin.await("all", "problem", ".*messages whose destination.*");
        assertEquals(-1, status.path("scheduled").asInt());
        assertRefused("scheduled messages whose destination", () -> delete("all"));
    }
}
