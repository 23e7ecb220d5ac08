package io.waystation.system.driver;

import io.waystation.system.client.Admin;
import io.waystation.system.client.Route;

import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.remoting.RPCHook;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.jspecify.annotations.Nullable;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Implements {@link Admin} with {@link DefaultMQAdminExt}. Results are read by reflection, because
 * their classes are in different packages in 4.x and 5.x.
 */
final class DriverAdmin implements Admin {
    private final DefaultMQAdminExt admin;

    DriverAdmin(String nameServer, @Nullable RPCHook hook) {
        admin = new DefaultMQAdminExt(hook, DriverClient.TIMEOUT_MS);
        DriverClient.configure(admin, nameServer);
        Calls.run(admin::start);
    }

    @Override
    public Route route(String topic) {
        Object data =
                Calls.get(() ->
                        DefaultMQAdminExt.class
                                .getMethod("examineTopicRouteInfo", String.class)
                                .invoke(admin, topic));
        return new Route(
                ((Collection<?>) Calls.read(data, "getBrokerDatas"))
                        .stream().map(DriverAdmin::broker).toList(),
                ((Collection<?>) Calls.read(data, "getQueueDatas"))
                        .stream().map(DriverAdmin::queues).toList());
    }

    @Override
    public Set<String> topics() {
        Object list = Calls.read(admin, "fetchAllTopicList");
        Set<String> topics = new TreeSet<>();
        ((Collection<?>) Calls.read(list, "getTopicList"))
                .forEach(topic -> topics.add((String) topic));
        return topics;
    }

    @Override
    public Map<String, Map<Long, String>> brokers() {
        Map<String, Map<Long, String>> brokers = new TreeMap<>();
        clusterTable("getBrokerAddrTable")
                .forEach((name, data) -> brokers.put((String) name, broker(data).addresses()));
        return brokers;
    }

    @Override
    public Map<String, Set<String>> clusters() {
        Map<String, Set<String>> clusters = new TreeMap<>();
        clusterTable("getClusterAddrTable")
                .forEach((name, members) -> {
                    Set<String> names = new TreeSet<>();
                    ((Collection<?>) members).forEach(member -> names.add((String) member));
                    clusters.put((String) name, names);
                });
        return clusters;
    }

    @Override
    public void putTopic(String brokerAddress, String topic, int queues, int permission) {
        TopicConfig config = new TopicConfig(topic, queues, queues, permission);
        Calls.run(() -> admin.createAndUpdateTopicConfig(brokerAddress, config));
    }

    @Override
    public void enablePop(String brokerAddress, String topic, String group) {
        Method setter =
                Arrays.stream(DefaultMQAdminExt.class.getMethods())
                        .filter(method -> method.getName().equals("setMessageRequestMode"))
                        .findFirst()
                        .orElseThrow();
        Object pop =
                Arrays.stream(setter.getParameterTypes()[3].getEnumConstants())
                        .filter(mode -> mode.toString().equals("POP"))
                        .findFirst()
                        .orElseThrow();
        long timeoutMs = DriverClient.TIMEOUT_MS;
        Calls.run(() -> setter.invoke(admin, brokerAddress, topic, group, pop, 0, timeoutMs));
    }

    @Override
    public long lag(String group, String topic) {
        Object stats =
                Calls.get(() ->
                        DefaultMQAdminExt.class
                                .getMethod("examineConsumeStats", String.class, String.class)
                                .invoke(admin, group, topic));
        return (long) Calls.read(stats, "computeTotalDiff");
    }

    @Override
    public void close() {
        admin.shutdown();
    }

    private Map<?, ?> clusterTable(String getter) {
        return (Map<?, ?>) Calls.read(Calls.read(admin, "examineBrokerClusterInfo"), getter);
    }

    private static Route.Broker broker(Object data) {
        Map<Long, String> addresses = new TreeMap<>();
        ((Map<?, ?>) Calls.read(data, "getBrokerAddrs"))
                .forEach((id, address) -> addresses.put((Long) id, (String) address));
        return new Route.Broker(
                (String) Calls.read(data, "getCluster"),
                (String) Calls.read(data, "getBrokerName"),
                addresses);
    }

    private static Route.Queues queues(Object data) {
        return new Route.Queues(
                (String) Calls.read(data, "getBrokerName"),
                (int) Calls.read(data, "getReadQueueNums"),
                (int) Calls.read(data, "getWriteQueueNums"),
                (int) Calls.read(data, "getPerm"));
    }
}
