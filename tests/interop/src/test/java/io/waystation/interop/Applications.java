package io.waystation.interop;

import io.waystation.jms.WaystationConnectionFactory;
import io.waystation.system.client.ClientVersion;
import io.waystation.system.drill.GrpcCluster;
import io.waystation.system.driver.DefaultApplication;
import io.waystation.system.server.Locations;
import io.waystation.wire.Credentials;

import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.StaticSessionCredentialsProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.producer.Producer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.jms.JMSContext;
import javax.jms.JMSException;
import javax.jms.Queue;

/** Applications of each protocol at their default settings, with TLS and keys. Not thread-safe. */
final class Applications {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final GrpcCluster cluster;
    private final String nameServers;
    private final Path authority;
    private final Path keyFile;
    private final Credentials keys;
    private final Map<String, Flow> flows = new ConcurrentSkipListMap<>();
    private final List<AutoCloseable> clients = new ArrayList<>();
    private volatile boolean isStopped;

    private interface Send {
        void run(long number) throws Exception;
    }

    Applications(GrpcCluster cluster, Path authority, Path keyFile) throws IOException {
        this.cluster = cluster;
        this.nameServers = cluster.nodes().cluster().nameServers();
        this.authority = authority;
        this.keyFile = keyFile;
        this.keys = Credentials.read(keyFile);
    }

    Collection<Flow> flows() {
        return flows.values();
    }

    /** Starts a process, because RocketMQ's TLS properties are JVM-wide. */
    void startRemoting(ClientVersion version) throws IOException {
        String prefix = version.name() + "-";
        for (String kind : List.of("plain", "transactional", "request")) {
            addTopic(prefix + kind, 0);
        }
        addTopic(prefix + "ordered", DefaultApplication.KEYS);
        String classPath =
                Stream.concat(
                                Stream.of(Locations.ownClasses()),
                                Locations.rocketMqJars(version.version()).stream())
                        .map(Path::toString)
                        .collect(Collectors.joining(":"));
        Process process =
                new ProcessBuilder(
                                System.getProperty("java.home") + "/bin/java",
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-Xmx256m",
                                "-cp",
                                classPath,
                                "-Duser.home=" + keyFile.resolveSibling(version.name()),
                                "-Dtls.enable=true",
                                "-Dtls.test.mode.enable=false",
                                "-Dtls.client.authServer=true",
                                "-Dtls.client.trustCertPath=" + authority,
                                "io.waystation.system.driver.DefaultApplication",
                                nameServers,
                                keyFile.toString(),
                                prefix)
                        .redirectErrorStream(true)
                        .start();
        clients.add(process.getOutputStream());
        Thread.ofPlatform()
                .daemon()
                .start(() -> process.inputReader().lines().forEach(this::record));
    }

    private void record(String line) {
        String[] words = line.split(" ", 4);
        switch (words[0]) {
            case "sent" -> flows.get(words[1]).sent(Long.parseLong(words[2]));
            case "received" -> flows.get(words[1]).received(Long.parseLong(words[2]));
            case "failed" -> flows.get(words[1]).failed(Long.parseLong(words[2]), words[3]);
            default -> System.out.println(line);
        }
    }

    void startGrpc() throws ClientException {
        String topic = "grpc";
        int groups = 4;
        Flow flow = addTopic(topic, groups);
        cluster.nodes().run("n1", "group", "create", topic, "--ordered");
        ClientServiceProvider provider = ClientServiceProvider.loadService();
        ClientConfiguration configuration =
                ClientConfiguration.newBuilder()
                        .setEndpoints(cluster.endpoints())
                        .setCredentialProvider(
                                new StaticSessionCredentialsProvider(
                                        keys.accessKey(), keys.secretKey()))
                        .build();
        Producer producer =
                provider.newProducerBuilder()
                        .setClientConfiguration(configuration)
                        .setTopics(topic)
                        .build();
        clients.add(
                provider.newPushConsumerBuilder()
                        .setClientConfiguration(configuration)
                        .setConsumerGroup(topic)
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .setMessageListener(message -> {
                            flow.received(message.getBody().getLong());
                            return ConsumeResult.SUCCESS;
                        })
                        .build());
        clients.add(producer);
        repeat(
                flow,
                number ->
                        producer.send(
                                provider.newMessageBuilder()
                                        .setTopic(topic)
                                        .setMessageGroup("key" + number % groups)
                                        .setBody(
                                                ByteBuffer.allocate(Long.BYTES)
                                                        .putLong(number)
                                                        .array())
                                        .build()));
    }

    void startJms() {
        Flow flow = new Flow("jms", 1);
        flows.put("jms", flow);
        WaystationConnectionFactory factory =
                new WaystationConnectionFactory(
                        "waystation://"
                                + nameServers.replace(';', ',')
                                + "?trustStore="
                                + authority);
        JMSContext consuming = factory.createContext(keys.accessKey(), keys.secretKey());
        JMSContext producing = factory.createContext(keys.accessKey(), keys.secretKey());
        clients.addAll(List.of(consuming, producing));
        Queue queue = consuming.createQueue("jms");
        consuming
                .createConsumer(queue)
                .setMessageListener(message -> {
                    try {
                        flow.received(Long.parseLong(message.getBody(String.class)));
                    } catch (JMSException e) {
                        flow.failed(-1, e.toString());
                    }
                });
        repeat(flow, number -> producing.createProducer().send(queue, Long.toString(number)));
    }

    private Flow addTopic(String topic, int orderKeys) {
        cluster.nodes().run("n1", "topic", "create", topic, "--queues=2");
        Flow flow = new Flow(topic, orderKeys);
        flows.put(topic, flow);
        return flow;
    }

    private void repeat(Flow flow, Send send) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> {
                    for (long number = 0; !isStopped; number++) {
                        try {
                            send.run(number);
                            flow.sent(number);
                        } catch (Exception e) {
                            flow.failed(number, e.toString());
                        }
                        LockSupport.parkNanos(PAUSE_NS);
                    }
                });
    }

    void stop() throws Exception {
        for (AutoCloseable client : clients) {
            client.close();
        }
        isStopped = true;
    }
}
