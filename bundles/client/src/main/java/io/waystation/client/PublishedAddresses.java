package io.waystation.client;

import io.waystation.wire.body.BrokerData;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Chooses between a master's load balancer and its own address. The balancer is used until a
 * connection to it cannot be opened, and then the node until the same happens there. Thread-safe.
 */
final class PublishedAddresses {
    private static final Long MASTER = 0L;

    private final boolean isEnabled;
    private final Consumer<String> onMoved;
    private final Map<String, Paths> groups = new HashMap<>();

    /** The two ways to one group's master. */
    private static final class Paths {
        final String balancer;
        String node = "";
        boolean isDirect;

        Paths(String balancer) {
            this.balancer = balancer;
        }

        String chosen() {
            return isDirect ? node : balancer;
        }
    }

    /**
     * Creates the choices of one client.
     *
     * @param isEnabled false to use only node addresses
     * @param onMoved receives a balancer's address when its master has changed. Not every balancer
     *     closes the connections to the former one
     */
    PublishedAddresses(boolean isEnabled, Consumer<String> onMoved) {
        this.isEnabled = isEnabled;
        this.onMoved = onMoved;
    }

    /** Notes the groups of a name server's response, and returns them with the addresses to use. */
    List<BrokerData> adopt(Collection<BrokerData> brokers) {
        if (isEnabled) {
            brokers.stream()
                    .filter(this::hasMoved)
                    .map(BrokerData::publishedAddress)
                    .forEach(onMoved);
        }
        return choose(brokers);
    }

    private synchronized boolean hasMoved(BrokerData broker) {
        String balancer = broker.publishedAddress();
        String node = broker.addresses().get(MASTER);
        if (balancer == null || node == null) {
            groups.remove(broker.brokerName());
            return false;
        }
        Paths paths = groups.get(broker.brokerName());
        if (paths == null || !paths.balancer.equals(balancer)) {
            paths = new Paths(balancer);
            groups.put(broker.brokerName(), paths);
        }
        boolean hasMoved = !paths.node.isEmpty() && !paths.node.equals(node);
        paths.node = node;
        return hasMoved;
    }

    /** Returns the groups with the addresses to use now. */
    synchronized List<BrokerData> choose(Collection<BrokerData> brokers) {
        List<BrokerData> chosen = new ArrayList<>();
        for (BrokerData broker : brokers) {
            Paths paths = groups.get(broker.brokerName());
            chosen.add(paths == null ? broker : broker.withMasterAt(paths.chosen()));
        }
        return chosen;
    }

    /** Records a failed connection attempt, and returns whether there is another address. */
    synchronized boolean avoid(String address) {
        for (Paths paths : groups.values()) {
            if (address.equals(paths.balancer) || address.equals(paths.node)) {
                paths.isDirect = address.equals(paths.balancer);
                return true;
            }
        }
        return false;
    }
}
