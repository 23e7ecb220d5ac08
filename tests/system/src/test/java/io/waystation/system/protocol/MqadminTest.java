package io.waystation.system.protocol;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.waystation.system.BrokerTest;
import io.waystation.system.EachClient;
import io.waystation.system.EachVersion;
import io.waystation.system.OwnServer;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.ProducerOptions;
import io.waystation.system.client.PushConsumer;
import io.waystation.system.client.PushOptions;
import io.waystation.system.client.QueueRef;
import io.waystation.system.client.RocketClient;
import io.waystation.system.client.Sent;
import io.waystation.system.server.ServerKind;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the commands of each version's {@code mqadmin} and checks their output. */
@OwnServer
final class MqadminTest extends BrokerTest {
    private static final String TRACE_TOPIC = "RMQ_SYS_TRACE_TOPIC";
    private static final String CLUSTER = "DefaultCluster";

    /** The text that marks the output of a failed command. */
    private static final String FAILED = "Exception: ";

    private final Queue<String> received = new ConcurrentLinkedQueue<>();
    private String broker = "";

    @BeforeEach
    void address() {
        broker = server().brokerAddress();
    }

    // Commands for the cluster and its brokers

    @EachVersion
    void clusterAndBroker(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(mqadmin(client, "clusterList"), CLUSTER, server().brokerName(), broker);
        assertPrints(mqadmin(client, "clusterList", "-m"), server().brokerName());
        assertPrints(mqadmin(client, "brokerStatus", "-b", broker), "putTps", "commitLogMaxOffset");
        assertPrints(
                mqadmin(client, "getBrokerConfig", "-b", broker),
                "brokerName",
                server().brokerName(),
                "autoCreateTopicEnable");
        assertPrints(mqadmin(client, "getNamesrvConfig"), server().nameServer());
        if (version != ClientVersion.V4_9_8) {
            // RocketMQ 4.x has no haStatus command.
            assertPrints(mqadmin(client, "haStatus", "-b", broker), broker, "#SlaveNum");
        }
    }

    /**
     * Tests {@code updateBrokerConfig}. RocketMQ applies the change at run time, but Waystation
     * refuses it and refers to its settings file.
     */
    @EachVersion
    void refusesSettingsChangeAndNamesTheFile(ClientVersion version) {
        if (ServerKind.chosen() == ServerKind.WAYSTATION) {
            RocketClient client = connect(version);
            assertTrue(
                    mqadmin(
                                    client,
                                    "updateBrokerConfig",
                                    "-b",
                                    broker,
                                    "-k",
                                    "fileReservedTime",
                                    "-v",
                                    "48")
                            .contains("etc/waystation.properties"));
        }
    }

    @EachVersion
    void writePermissionOfABroker(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = client.producer(group);
        producer.send(Outgoing.of(topic, "creates the topic"));
        try {
            assertPrints(
                    mqadmin(client, "wipeWritePerm", "-b", server().brokerName()),
                    "wipe write",
                    "OK");
            await().until(() ->
                    mqadmin(client, "topicRoute", "-t", topic)
                            .replace(" ", "")
                            .contains("\"perm\":4"));
        } finally {
            assertPrints(
                    mqadmin(client, "addWritePerm", "-b", server().brokerName()),
                    "add write",
                    "OK");
        }
        assertPrints(mqadmin(client, "topicRoute", "-t", topic).replace(" ", ""), "\"perm\":6");
    }

    @EachVersion
    void keyValueConfiguration(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(
                mqadmin(client, "updateKvConfig", "-s", "N", "-k", topic, "-v", "1"), "success");
        assertPrints(mqadmin(client, "deleteKvConfig", "-s", "N", "-k", topic), "success");
        String order = server().brokerName() + ":4";
        assertPrints(
                mqadmin(client, "updateOrderConf", "-t", topic, "-v", order, "-m", "put"),
                "success");
        assertPrints(mqadmin(client, "updateOrderConf", "-t", topic, "-m", "get"), order);
        assertPrints(mqadmin(client, "updateOrderConf", "-t", topic, "-m", "delete"), "success");
    }

    // Commands for topics and consumer groups

    @EachVersion
    void topics(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(
                mqadmin(
                        client,
                        "updateTopic",
                        "-b",
                        broker,
                        "-t",
                        topic,
                        "-r",
                        "3",
                        "-w",
                        "3",
                        "-p",
                        "6"),
                "success");
        assertPrints(mqadmin(client, "topicList"), topic);
        assertPrints(mqadmin(client, "topicRoute", "-t", topic), broker, "readQueueNums");
        assertPrints(mqadmin(client, "topicClusterList", "-t", topic), CLUSTER);
        client.producer(group).send(Outgoing.of(topic, "one"));
        assertPrints(mqadmin(client, "topicStatus", "-t", topic), server().brokerName());
        assertPrints(
                mqadmin(client, "updateTopicPerm", "-b", broker, "-t", topic, "-p", "4"),
                "success");
        assertPrints(mqadmin(client, "allocateMQ", "-t", topic, "-i", "10.0.0.1"), topic);

        killServer();
        RocketClient again = connect(version);
        assertPrints(mqadmin(again, "topicRoute", "-t", topic).replace(" ", ""), "\"perm\":4");
        assertPrints(mqadmin(again, "deleteTopic", "-c", CLUSTER, "-t", topic), "success");
        assertFalse(mqadmin(again, "topicList").contains(topic), "the topic is still listed");
    }

    @EachVersion
    void drainsATopic(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(
                mqadmin(client, "updateTopic", "-b", broker, "-t", topic, "-r", "1", "-w", "1"),
                "success");
        client.producer(group).send(Outgoing.of(topic, "sent before draining"));
        assertPrints(
                mqadmin(client, "updateTopic", "-b", broker, "-t", topic, "-r", "1", "-w", "0"),
                "success");

        assertPrints(
                mqadmin(client, "topicRoute", "-t", topic).replace(" ", ""),
                "\"readQueueNums\":1",
                "\"writeQueueNums\":0");
        assertPrints(mqadmin(client, "printMsg", "-t", topic), "sent before draining");
    }

    @EachVersion
    void consumerGroups(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(
                mqadmin(
                        client,
                        "updateSubGroup",
                        "-b",
                        broker,
                        "-g",
                        group,
                        "-r",
                        "3",
                        "-d",
                        "false"),
                "success");
        assertPrints(mqadmin(client, "getConsumerConfig", "-g", group), "retryMaxTimes", group);
        killServer();
        RocketClient again = connect(version);
        assertPrints(
                mqadmin(again, "getConsumerConfig", "-g", group).replaceAll("\\s+", ""),
                "retryMaxTimes=3",
                "consumeBroadcastEnable=false");
        assertPrints(
                mqadmin(again, "deleteSubGroup", "-b", broker, "-g", group, "-r", "true"),
                "success");
        assertFalse(
                mqadmin(again, "getConsumerConfig", "-g", group).contains("retryMaxTimes"),
                "the group is still there");
    }

    /**
     * Tests the commands that update several topics or consumer groups from a file. Only {@code
     * mqadmin} 5.5.0 has them.
     */
    @Test
    void listsOfTopicsAndGroups(@TempDir Path directory) throws IOException {
        RocketClient client = connect(ClientVersion.V5_5_0);
        Path topics = directory.resolve("topics.json");
        Files.writeString(
                topics,
                """
                [{"topicName":"%1$s-a","readQueueNums":2,"writeQueueNums":3,"perm":6},
                 {"topicName":"%1$s-b","readQueueNums":1,"writeQueueNums":1,"perm":4}]
                """
                        .formatted(topic));
        assertPrints(
                mqadmin(client, "updateTopicList", "-b", broker, "-f", topics.toString()),
                "success");
        assertPrints(
                mqadmin(client, "topicRoute", "-t", topic + "-a").replace(" ", ""),
                "\"writeQueueNums\":3");
        assertPrints(
                mqadmin(client, "topicRoute", "-t", topic + "-b").replace(" ", ""), "\"perm\":4");
        Path groups = directory.resolve("groups.json");
        Files.writeString(
                groups,
                """
                [{"groupName":"%1$s-a","retryMaxTimes":2},{"groupName":"%1$s-b","retryMaxTimes":5}]
                """
                        .formatted(group));
        assertPrints(
                mqadmin(client, "updateSubGroupList", "-b", broker, "-f", groups.toString()),
                "success");
        assertPrints(
                mqadmin(client, "getConsumerConfig", "-g", group + "-b").replaceAll("\\s+", ""),
                "retryMaxTimes=5");
    }

    @EachVersion
    void cleanupCommandsSucceed(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(mqadmin(client, "cleanExpiredCQ", "-b", broker), "success");
        assertPrints(mqadmin(client, "cleanUnusedTopic", "-b", broker), "success");
        assertPrints(mqadmin(client, "deleteExpiredCommitLog", "-b", broker), "success");
    }

    @EachClient
    void storesMessageTraces(ClientVersion version) {
        RocketClient client = connect(version);
        Queue<String> received = new ConcurrentLinkedQueue<>();
        Producer producer = client.producer(ProducerOptions.of("P-" + group).traced());
        producer.send(Outgoing.of(topic, "creates the topic"));
        client.pushConsumer(
                PushOptions.of(group, topic).traced(), message -> received.add(message.body()));
        // A 5.x consumer starts consuming before it starts tracing.
        String id = producer.send(Outgoing.of(topic, "traced")).msgId();
        await().until(() -> received.contains("traced"));
        await().until(() -> {
            String trace = mqadmin(client, "queryMsgTraceById", "-i", id);
            // The producer's group contains the consumer's name too.
            return trace.contains("Pub") && trace.matches("(?s).*Sub +" + group + " .*");
        });
        assertTrue(mqadmin(client, "topicRoute", "-t", TRACE_TOPIC).contains("readQueueNums"));
    }

    // Commands for client connections and consumer progress

    @EachVersion
    void connectionsAndProgress(ClientVersion version) {
        RocketClient client = connect(version);
        consume(client, 8);
        client.producer("P-" + group).send(Outgoing.of(topic, "stays connected"));
        String members = mqadmin(client, "consumerConnection", "-g", group);
        assertPrints(members, topic, "CLUSTERING");
        Matcher member = Pattern.compile("\\S+@\\S+").matcher(members);
        assertTrue(member.find(), members);
        String[] producers = {"producerConnection", "-g", "P-" + group, "-t", topic};
        await().until(() -> !mqadmin(client, producers).contains(FAILED));
        assertPrints(mqadmin(client, "producer", "-b", broker), "P-" + group);
        assertPrints(mqadmin(client, "consumerProgress", "-g", group), topic, "Consume TPS");
        assertPrints(mqadmin(client, "consumerProgress"), group);
        assertPrints(mqadmin(client, "brokerConsumeStats", "-b", broker), group, "Diff Total");
        assertPrints(
                mqadmin(client, "consumerStatus", "-g", group, "-i", member.group()),
                "CONSUME_PASSIVELY",
                topic);
        assertPrints(mqadmin(client, "statsAll", "-t", topic), topic, group);
        received.clear();
        Sent again = client.producer("P-2" + group).send(Outgoing.of(topic, "once more"));
        await().until(() -> received.contains("once more"));
        assertPrints(byId(client, version, again, "-g", group, "-d", member.group()), "CR_SUCCESS");
        assertTrue(received.stream().filter("once more"::equals).count() >= 2);
    }

    // Commands for messages

    @EachVersion
    void messages(ClientVersion version) {
        RocketClient client = connect(version);
        Producer producer = client.producer(group);
        Sent sent =
                producer.send(Outgoing.of(topic, "to be found").keyed("K-" + topic).tagged("A"));
        QueueRef queue = sent.queue();
        String id = Integer.toString(queue.id());
        String offset = Long.toString(sent.offset());
        assertPrints(byId(client, version, sent), topic, sent.msgId());
        assertPrints(
                mqadmin(client, "queryMsgByKey", "-t", topic, "-k", "K-" + topic), sent.msgId());
        assertPrints(
                mqadmin(client, "queryMsgByUniqueKey", "-t", topic, "-i", sent.msgId()), topic);
        assertPrints(
                mqadmin(
                        client,
                        "queryMsgByOffset",
                        "-t",
                        topic,
                        "-b",
                        queue.broker(),
                        "-i",
                        id,
                        "-o",
                        offset),
                sent.msgId());
        assertPrints(
                mqadmin(client, "queryCq", "-t", topic, "-b", broker, "-q", id, "-i", offset),
                "tagsCode=" + "A".hashCode());
        assertPrints(mqadmin(client, "printMsg", "-t", topic), "to be found");
        assertPrints(
                mqadmin(
                        client,
                        "printMsgByQueue",
                        "-t",
                        topic,
                        "-a",
                        queue.broker(),
                        "-i",
                        id,
                        "-p",
                        "true",
                        "-d",
                        "true"),
                "to be found");
        assertPrints(
                mqadmin(
                        client,
                        "consumeMessage",
                        "-t",
                        topic,
                        "-b",
                        queue.broker(),
                        "-i",
                        id,
                        "-o",
                        offset,
                        "-c",
                        "1"),
                "to be found");
    }

    /**
     * Runs {@code queryMsgById}. Version 5.x requires the topic option, whereas 4.x exits the JVM
     * if it is given.
     */
    private String byId(RocketClient client, ClientVersion version, Sent message, String... more) {
        List<String> command =
                new ArrayList<>(List.of("queryMsgById", "-i", message.offsetMsgId()));
        if (version != ClientVersion.V4_9_8) {
            command.addAll(List.of("-t", topic));
        }
        command.addAll(List.of(more));
        return mqadmin(client, command.toArray(String[]::new));
    }

    @EachVersion
    void aResendByIdIsNoRepeat(ClientVersion version) {
        assumeTrue(
                ServerKind.chosen() == ServerKind.WAYSTATION, "RocketMQ has no duplicate window");
        RocketClient client = connect(version);
        assertPrints(
                mqadmin(
                        connect(ClientVersion.V5_5_0),
                        "updateTopic",
                        "-b",
                        broker,
                        "-t",
                        topic,
                        "-a",
                        "+duplicate.window.seconds=600"),
                "success");
        Sent sent =
                client.producer(group)
                        .send(Outgoing.of(topic, "again").with(Map.of("DEDUPLICATION_KEY", "k")));

        String resent = byId(client, version, sent, "-s", "true");
        assertPrints(resent, "SEND_OK");
        assertFalse(resent.contains("offsetMsgId=" + sent.offsetMsgId()), resent);
    }

    @EachVersion
    void sendingByTools(ClientVersion version) {
        RocketClient client = connect(version);
        assertPrints(mqadmin(client, "sendMessage", "-t", topic, "-p", "by hand"), "SEND_OK");
        assertPrints(mqadmin(client, "checkMsgSendRT", "-t", topic, "-a", "3"), "Avg RT");
    }

    // Commands for consumer offsets

    @EachVersion
    void offsetsOfAGroupThatIsOffline(ClientVersion version) {
        RocketClient client = connect(version);
        consume(client, 8);
        closeClients();
        RocketClient again = connect(version);
        assertPrints(
                mqadmin(again, "cloneGroupOffset", "-s", group, "-d", group + "-2", "-t", topic),
                "success");
        assertPrints(
                mqadmin(
                        again,
                        "resetOffsetByTime",
                        "-g",
                        group,
                        "-t",
                        topic,
                        "-s",
                        "0",
                        "-f",
                        "true"),
                server().brokerName());
        assertPrints(mqadmin(again, "consumerProgress", "-g", group), "Diff Total: 8");
        assertPrints(
                mqadmin(again, "skipAccumulatedMessage", "-g", group, "-t", topic), "brokerName");
        killServer();
        RocketClient last = connect(version);
        assertPrints(mqadmin(last, "consumerProgress", "-g", group), "Diff Total: 0");
        assertPrints(mqadmin(last, "consumerProgress", "-g", group + "-2"), "Diff Total: 0");
    }

    @EachVersion
    void offsetsOfAGroupThatConsumes(ClientVersion version) {
        RocketClient client = connect(version);
        consume(client, 8);
        received.clear();
        assertPrints(
                mqadmin(
                        client,
                        "resetOffsetByTime",
                        "-g",
                        group,
                        "-t",
                        topic,
                        "-s",
                        "0",
                        "-f",
                        "true"),
                server().brokerName());
        await().until(() -> received.size() >= 8);
        assertEquals(8, received.stream().distinct().count());
    }

    /**
     * Sends {@code count} messages, starts a consumer, and waits until it has committed its offsets
     * past all of them.
     */
    private void consume(RocketClient client, int count) {
        Producer producer = client.producer("P-fill-" + group);
        for (String body : numbers(0, count)) {
            assertTrue(producer.send(Outgoing.of(topic, body)).ok());
        }
        producer.close();
        PushConsumer consumer =
                client.pushConsumer(PushOptions.of(group, topic), it -> received.add(it.body()));
        await().until(() -> received.size() >= count);
        awaitConsumed(client, consumer);
    }

    private static void assertPrints(String printed, String... expected) {
        for (String each : expected) {
            assertTrue(printed.contains(each), () -> "no '" + each + "' in: " + printed);
        }
        assertFalse(printed.contains(FAILED), printed);
    }
}
