package io.waystation.interop;

import io.waystation.drill.cluster.FreePorts;
import io.waystation.system.server.MessageServer;
import io.waystation.system.server.ServerKind;
import io.waystation.system.server.ServerSettings;

import org.apache.rocketmq.client.ClientConfig;
import org.apache.rocketmq.client.impl.MQClientAPIImpl;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.apache.rocketmq.remoting.protocol.route.QueueData;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A test cluster of either RocketMQ or Waystation broker groups, with a RocketMQ client for
 * administration and sending. Thread-safe.
 */
@SuppressWarnings("deprecation") // Only a deprecated method exposes the client instance.
final class Deployment implements AutoCloseable {
    static final int TIMEOUT_MS = 60_000;

    private final Map<String, MessageServer> servers = new LinkedHashMap<>();
    private final DefaultMQProducer producer = new DefaultMQProducer("producers");

    Deployment(ServerKind kind, int groups) throws Exception {
        int firstPort = FreePorts.allocate(groups);
        String members =
                IntStream.range(0, groups)
                        .mapToObj(i -> "127.0.0.1:" + (firstPort + i))
                        .collect(Collectors.joining(","));
        for (int i = 0; i < groups; i++) {
            String name = "group-" + i;
            List<String> settings =
                    kind == ServerKind.ROCKETMQ
                            ? rocketMqSettings(name)
                            : List.of(
                                    "node.id=node-" + i,
                                    "node.roles=nameserver,broker",
                                    "broker.group=" + name,
                                    "nameserver.list=" + members,
                                    "hazelcast.list=" + members,
                                    "hazelcast.port=" + (firstPort + i),
                                    "cluster.secret=secret-of-this-cluster");
            MessageServer server =
                    kind.create(
                            ServerSettings.defaults()
                                    .flush(ServerSettings.Flush.ASYNC)
                                    .withJvmFlags("-XX:TieredStopAtLevel=1")
                                    .with(settings));
            servers.put(name, server);
            server.start();
        }
        configure(producer);
        producer.setSendMsgTimeout(TIMEOUT_MS);
        producer.start();
        await().until(() ->
                api().getBrokerClusterInfo(TIMEOUT_MS).getBrokerAddrTable().size() == groups);
    }

    private List<String> rocketMqSettings(String name) {
        List<String> settings =
                new ArrayList<>(
                        List.of(
                                "brokerName=" + name,
                                "enablePropertyFilter=true",
                                "enableRetryTopicV2=true",
                                "enableSingleTopicRegister=true",
                                "mappedFileSizeConsumeQueue=6000",
                                "recallMessageEnable=true",
                                "reviveQueueNum=1",
                                "timerGetMessageThreadNum=1",
                                "timerPutMessageThreadNum=1",
                                // Prevents the broker from rejecting sends as overloaded on a slow
                                // machine.
                                "brokerFastFailureEnable=false",
                                "osPageCacheBusyTimeOutMills=60000"));
        if (!servers.isEmpty()) {
            settings.add("namesrvAddr=" + first().nameServer());
        }
        return settings;
    }

    static ConditionFactory await() {
        return Awaitility.await()
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(400))
                .atMost(Duration.ofSeconds(90));
    }

    void configure(ClientConfig client) {
        client.setNamesrvAddr(first().nameServer());
        client.setInstanceName(UUID.randomUUID().toString());
        client.setMqClientApiTimeout(TIMEOUT_MS);
        client.setHeartbeatBrokerInterval(5_000);
    }

    MessageServer first() {
        return servers.values().iterator().next();
    }

    List<String> brokers() {
        return List.copyOf(servers.keySet());
    }

    String address(String broker) {
        return servers.get(broker).brokerAddress();
    }

    MQClientAPIImpl api() {
        return client().getMQClientAPIImpl();
    }

    SendResult send(Message message, MessageQueue queue) throws Exception {
        return producer.send(message, queue);
    }

    /** Creates or updates a topic, and waits for its route. */
    void putTopic(TopicConfig topic, List<String> brokers) throws Exception {
        for (String broker : brokers) {
            api().createTopic(address(broker), "TBW102", topic, TIMEOUT_MS);
        }
        await().ignoreExceptions().until(() -> routedBrokers(topic).containsAll(brokers));
        await().until(() -> hasBrokerAddresses(topic, brokers));
    }

    private boolean hasBrokerAddresses(TopicConfig topic, List<String> brokers) {
        if (brokers.stream()
                .allMatch(broker -> client().findBrokerAddressInPublish(broker) != null)) {
            return true;
        }
        client().updateTopicRouteInfoFromNameServer(topic.getTopicName());
        return false;
    }

    private List<String> routedBrokers(TopicConfig topic) throws Exception {
        return api()
                .getTopicRouteInfoFromNameServer(topic.getTopicName(), TIMEOUT_MS)
                .getQueueDatas()
                .stream()
                .filter(queues -> queues.getReadQueueNums() == topic.getReadQueueNums())
                .map(QueueData::getBrokerName)
                .toList();
    }

    private MQClientInstance client() {
        return producer.getDefaultMQProducerImpl().getMqClientFactory();
    }

    @Override
    public void close() {
        producer.shutdown();
        servers.values().forEach(MessageServer::close);
    }
}
