package io.waystation.management.monitoring.jolokia;

import io.waystation.management.ManagementException;
import io.waystation.management.monitoring.metrics.JmsLoad;
import io.waystation.management.monitoring.metrics.VisibleSample;
import io.waystation.wire.jms.JmsFigures;

import org.jspecify.annotations.Nullable;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * Presents destinations as the MBeans of ActiveMQ, for one HTTP request. The cluster answers to
 * every broker name, so that a configuration needs only a new address.
 */
final class Beans {
    /** Bounds the work of the patterns in a bulk request. */
    static final int COMPARISONS_MAX = 500_000;

    private static final String CLASSIC = "org.apache.activemq";
    private static final String ARTEMIS = "org.apache.activemq.artemis";
    private static final String BROKER_NAME = "waystation";

    /** The estimated heap of an MBean that a pattern has matched. */
    private static final int BEAN_BYTES = 512;

    private final VisibleSample sample;
    private final LongConsumer memory;
    private @Nullable List<JmsLoad> all;
    private @Nullable JmsFigures sum;
    private long comparisons;

    /** An MBean. Its attributes are built when they are written, because there may be many. */
    record Bean(String name, Supplier<Map<String, Object>> attributes) {}

    Beans(VisibleSample sample, LongConsumer memory) {
        this.sample = sample;
        this.memory = memory;
    }

    /** Returns the MBeans that a name or a pattern matches. */
    List<Bean> find(ObjectName asked) {
        if (asked.getDomain().equals(ARTEMIS)) {
            return findArtemisQueue(asked);
        }
        String given = asked.getKeyProperty("brokerName");
        String broker =
                given == null || asked.isPropertyValuePattern("brokerName") ? BROKER_NAME : given;
        String prefix = CLASSIC + ":brokerName=" + broker;
        Map<String, Bean> found = new LinkedHashMap<>();
        String totals = prefix + ",type=Broker";
        if (matches(asked, totals)) {
            found.put(totals, new Bean(totals, () -> totalsOf(broker)));
        }
        for (JmsLoad load : candidatesFor(asked)) {
            String encoded = encode(load.name());
            String type = load.type().equals("queue") ? "Queue" : "Topic";
            String name =
                    prefix
                            + ",destinationName="
                            + encoded
                            + ",destinationType="
                            + type
                            + ",type=Broker";
            // Of the destinations that share an encoded name, the one that really has it wins.
            if (matches(asked, name) && (encoded.equals(load.name()) || !found.containsKey(name))) {
                found.put(name, new Bean(name, () -> classicOf(load)));
            }
        }
        return List.copyOf(found.values());
    }

    private List<JmsLoad> candidatesFor(ObjectName asked) {
        String name = asked.getKeyProperty("destinationName");
        if ((name == null && !asked.isPropertyListPattern())
                || !(asked.isDomainPattern() || asked.getDomain().equals(CLASSIC))) {
            return List.of();
        }
        if (name != null && !asked.isPattern()) {
            String type =
                    "Queue".equals(asked.getKeyProperty("destinationType")) ? "queue" : "topic";
            List<JmsLoad> exact = sample.find(type, name).stream().toList();
            boolean mayBeEncoded = name.contains("_") || name.contains("&");
            if (!exact.isEmpty() || !mayBeEncoded) {
                return exact;
            }
        }
        if (all == null) {
            List<JmsLoad> visible = sample.all().toList();
            reserve((long) BEAN_BYTES * visible.size());
            all = visible;
        }
        comparisons += all.size();
        if (comparisons > COMPARISONS_MAX) {
            throw JolokiaException.invalid(
                    "The patterns of a bulk request may be compared with "
                            + COMPARISONS_MAX
                            + " destinations in total. Send fewer patterns at once");
        }
        return all;
    }

    private void reserve(long bytes) {
        try {
            memory.accept(bytes);
        } catch (ManagementException e) {
            throw JolokiaException.unavailable(String.valueOf(e.getMessage()));
        }
    }

    /** Serves the one name that KEDA's scaler for Artemis builds. */
    private List<Bean> findArtemisQueue(ObjectName asked) {
        if (asked.isPattern() || !unquote(asked.getKeyProperty("routing-type")).equals("anycast")) {
            return List.of();
        }
        return sample.find("queue", unquote(asked.getKeyProperty("queue"))).stream()
                .map(load -> new Bean(asked.getCanonicalName(), () -> artemisOf(load.figures())))
                .toList();
    }

    private static String unquote(@Nullable String value) {
        return value == null ? "" : value.startsWith("\"") ? ObjectName.unquote(value) : value;
    }

    private static boolean matches(ObjectName asked, String name) {
        try {
            return asked.apply(new ObjectName(name));
        } catch (MalformedObjectNameException e) {
            throw new IllegalStateException("The name was not encoded: " + name, e);
        }
    }

    /** Replaces what ActiveMQ replaces in the name of an MBean. */
    private static String encode(String name) {
        StringBuilder encoded = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            switch (name.charAt(i)) {
                case ':', ',', '\'', '"' -> encoded.append('_');
                case '?' -> encoded.append("&qe;");
                case '=' -> encoded.append("&amp;");
                case '*' -> encoded.append("&ast;");
                default -> encoded.append(name.charAt(i));
            }
        }
        return encoded.toString();
    }

    /** ActiveMQ's scheduler has a store of its own, so a queue's size omits its messages. */
    private static Map<String, Object> classicOf(JmsLoad load) {
        JmsFigures figures = load.figures();
        return Map.of(
                "Name", load.name(),
                "QueueSize", figures.ready() + figures.held(),
                "InFlightCount", figures.held(),
                "ScheduledCount", figures.scheduled(),
                "ConsumerCount", figures.consumers(),
                "EnqueueCount", figures.enqueued(),
                "DequeueCount", figures.dequeued(),
                "ExpiredCount", figures.expired());
    }

    private Map<String, Object> totalsOf(String broker) {
        if (sum == null) {
            sum = sample.all().map(JmsLoad::figures).reduce(JmsFigures.NONE, JmsFigures::plus);
        }
        return Map.of(
                "BrokerName", broker,
                "TotalMessageCount", sum.ready() + sum.held(),
                "TotalConsumerCount", sum.consumers(),
                "TotalEnqueueCount", sum.enqueued(),
                "TotalDequeueCount", sum.dequeued());
    }

    /** Artemis includes the scheduled messages in its count. */
    private static Map<String, Object> artemisOf(JmsFigures figures) {
        return Map.of(
                "MessageCount", figures.depth(),
                "DeliveringCount", figures.held(),
                "ScheduledCount", figures.scheduled(),
                "ConsumerCount", figures.consumers());
    }
}
