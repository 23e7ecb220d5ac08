package io.waystation.management.messaging.quarantine;

import io.waystation.internal.replication.GroupQuarantines;
import io.waystation.internal.replication.KeptMessage;
import io.waystation.internal.topology.ClusterTopology;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.connect.Cluster;
import io.waystation.management.core.rpc.NodeCall;
import io.waystation.management.core.rpc.NodeCalls;
import io.waystation.management.core.state.LocalBroker;
import io.waystation.spi.GroupName;
import io.waystation.spi.WaystationException;
import io.waystation.spi.text.Text;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Performs operations on this node's quarantine (its truncated log tails and replaced stores), as
 * requested by {@link Quarantines} on any node. The caller has already authorized the request.
 * Thread-safe.
 */
public final class QuarantineAgent {
    private static final Duration PAGE_TIMEOUT = Duration.ofMinutes(2);

    static final NodeCall<String, Entries> LIST =
            new NodeCall<>("quarantine.list", String.class, Entries.class, Duration.ofSeconds(15))
                    .readOnly();
    static final NodeCall<Page, QuarantinedMessages> READ =
            new NodeCall<>("quarantine.read", Page.class, QuarantinedMessages.class, PAGE_TIMEOUT);
    static final NodeCall<Page, Republished> REPUBLISH =
            new NodeCall<>("quarantine.republish", Page.class, Republished.class, PAGE_TIMEOUT);
    static final NodeCall<Page, Republished> REPUBLISH_JMS =
            new NodeCall<>("quarantine.republish-jms", Page.class, Republished.class, PAGE_TIMEOUT);
    static final NodeCall<String, Boolean> REMOVE =
            new NodeCall<>("quarantine.remove", String.class, Boolean.class, PAGE_TIMEOUT);

    private static final int EXPORTED_BYTES_MAX = 4 << 20;

    private final String node;
    private final boolean hasBrokerRole;
    private final Cluster cluster;
    private final ClusterTopology topology;
    private final LocalBroker broker;

    /** The quarantine entries of one node. Their ids do not include the node's name. */
    record Entries(List<QuarantinedTail> entries) {}

    /**
     * A request for one page of the messages in a quarantine entry.
     *
     * @param from the index of the page's first message within the entry
     */
    record Page(String id, long from, boolean preview) {}

    /**
     * Creates the agent for a node. On a node without the broker role, the quarantine is always
     * empty.
     */
    public QuarantineAgent(
            String node,
            List<String> roles,
            Cluster cluster,
            ClusterTopology topology,
            LocalBroker broker) {
        this.node = node;
        this.hasBrokerRole = roles.contains("broker");
        this.cluster = cluster;
        this.topology = topology;
        this.broker = broker;
    }

    /** Registers the handlers for quarantine requests from other nodes, and returns this agent. */
    public QuarantineAgent serve(NodeCalls calls) {
        calls.serve(LIST, _ -> list());
        calls.serve(READ, this::read);
        calls.serve(REPUBLISH, this::republish);
        calls.serve(REPUBLISH_JMS, this::republishJms);
        calls.serve(REMOVE, this::remove);
        return this;
    }

    String node() {
        return node;
    }

    Entries list() {
        return new Entries(
                hasBrokerRole
                        ? withService(GroupQuarantines::list).stream()
                                .map(kept -> QuarantinedTail.of(kept, node))
                                .toList()
                        : List.of());
    }

    QuarantinedMessages read(Page page) {
        List<QuarantinedMessage> messages = new ArrayList<>();
        QuarantineScan reading =
                new QuarantineScan(page.from) {
                    private long bytes;

                    @Override
                    boolean isPageFull() {
                        return bytes >= EXPORTED_BYTES_MAX;
                    }

                    @Override
                    void process(long number, KeptMessage message) {
                        bytes += message.message().remaining();
                        messages.add(QuarantinedMessage.of(number, message));
                    }
                };
        long next = scan(page.id, reading);
        return new QuarantinedMessages(
                next, messages, next < 0 ? withService(service -> service.omission(page.id)) : "");
    }

    Republished republish(Page page) {
        String group =
                withService(service -> service.group(page.id))
                        .orElseThrow(() -> unknown(page.id))
                        .value();
        Republishing republishing =
                new Republishing(
                        new Republishing.From(page.id, group, page.from, () -> !exists(group)),
                        cluster.admin(),
                        page.preview);
        long next = scan(page.id, republishing);
        List<Republished.Count> counts = new ArrayList<>(republishing.counts());
        AtomicLong jms = new AtomicLong();
        if (next < 0
                && withService(service -> service.readJms(page.id, _ -> jms.incrementAndGet() > 0))
                && jms.get() > 0) {
            counts.add(new Republished.Count("JMS", Republished.Result.JMS, jms.get()));
        }
        return new Republished(next, counts);
    }

    private boolean exists(String group) {
        return cluster.brokerGroups().routes().containsKey(group)
                || topology.current().groups().containsKey(new GroupName(group));
    }

    Republished republishJms(Page page) {
        JmsRepublishing republishing =
                new JmsRepublishing(cluster.admin(), page.from, page.preview);
        if (!withService(service -> service.readJms(page.id, republishing))) {
            throw unknown(page.id);
        }
        return republishing.page();
    }

    Boolean remove(String id) {
        if (!withService(service -> service.remove(id))) {
            throw unknown(id);
        }
        return true;
    }

    private long scan(String id, QuarantineScan scan) {
        if (!withService(service -> service.read(id, scan.first(), scan))) {
            throw unknown(id);
        }
        return scan.next();
    }

    private <T> T withService(Function<GroupQuarantines, T> operation) {
        try {
            return operation.apply(broker.service(GroupQuarantines.class));
        } catch (WaystationException e) {
            throw new ManagementException(Reason.FAILED, Text.of(e), e);
        }
    }

    private ManagementException unknown(String id) {
        return Reason.NOT_FOUND.because(
                "NO_QUARANTINE_ENTRY",
                "Node {0} has no quarantined tail or store with the id {1}. An entry of another"
                        + " node is named ID@NODE; see 'waystation quarantine list'",
                node,
                id);
    }
}
