package io.waystation.management.core.connect;

import io.waystation.client.Admin;
import io.waystation.client.ClientOptions;
import io.waystation.client.GroupCalls;
import io.waystation.client.GroupOutcomes;
import io.waystation.client.GroupTopics;
import io.waystation.client.Producer;
import io.waystation.client.ProducerOptions;
import io.waystation.client.Settings;
import io.waystation.client.Waystation;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.BrokerCall;
import io.waystation.internal.call.CallCodec;
import io.waystation.internal.call.None;
import io.waystation.internal.call.PreviousRelease;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.call.ReplicaCalls.DrainStatus;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.log.MessageLimits;
import io.waystation.internal.status.BrokerStatus;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Resource;
import io.waystation.management.core.connect.Omissions.Tracked;
import io.waystation.wire.Credentials;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The management plane's client connection to the cluster. The client is created on first use.
 * Thread-safe.
 */
public final class Cluster implements AutoCloseable {

    /**
     * The name of the console's own client group. Its committed offsets record which dead letters
     * have been resent.
     */
    public static final String CONSOLE_GROUP = Resource.CONSOLE_GROUP;

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    private static final int CALL_MS_MAX = 5_000;

    private final Supplier<String> nameServers;
    private final NodeTls tls;
    private final ClientCertificates certificates;
    private final Supplier<Optional<Credentials>> keys;
    private final Catalogue<TopicConfig, Topic> topics =
            new Catalogue<>(known -> admin().topicSettings(known), Topic::of);
    private final Catalogue<SubscriptionGroupConfig, ConsumerGroup> groups =
            new Catalogue<>(known -> admin().groups(known), ConsumerGroup::of);
    private @Nullable Waystation client;
    private String connectedTo = "";

    /**
     * Whether TLS was enforced when the client was created. Otherwise it may hold plaintext
     * connections, which fail from then on.
     */
    private boolean wasTlsEnforced;

    /**
     * The client that the current one has replaced. It stays open so that calls in flight can
     * complete.
     */
    private @Nullable Waystation retired;

    private boolean closed;

    /**
     * Creates the instance without connecting. The client is created on first use.
     *
     * @param nameServers supplies the name servers' {@code host:port} addresses joined by {@code
     *     ;}, or an empty string while there are none
     * @param keys supplies this node's credentials, for brokers that enforce access control
     */
    public Cluster(
            Supplier<String> nameServers,
            Supplier<Optional<Credentials>> keys,
            NodeTls tls,
            ClientCertificates certificates) {
        this.certificates = certificates;
        this.tls = tls;
        this.nameServers = nameServers;
        this.keys = keys;
    }

    /** Returns the name server addresses that clients use. Fails until the first is known. */
    public synchronized String nameServers() {
        Waystation unusedIfKnown = client();
        return connectedTo;
    }

    /** Returns the TLS service that this node uses for its connections. */
    public NodeTls tls() {
        return tls;
    }

    /** Returns the TLS options and credentials for a connection of one's own to a broker. */
    public RemotingOptions remotingOptions() {
        return new RemotingOptions().tls(clientTls()).credentials(keys).followDns(true);
    }

    private TlsOptions clientTls() {
        return TlsOptions.dynamic(
                tls::isEnabled, tls::isEnforced, () -> certificates.clientContext(tls));
    }

    /**
     * Returns the administration, whose reads omit and {@linkplain Omissions name} unknown groups.
     */
    public Admin admin() {
        Admin admin = client().admin();
        return Omissions.current().map(admin::reportingTo).orElse(admin);
    }

    /**
     * Returns the administration for reads on which a change depends; they omit no broker group.
     */
    public Admin completeAdmin() {
        return client().admin().requiringAllGroups();
    }

    /** Returns the means to ask every broker group of the topology. */
    public GroupCalls brokerGroups() {
        return admin().brokerGroups();
    }

    /**
     * Sends a call to the replica at an address.
     *
     * @throws WaystationException its refusal; {@code UNAVAILABLE} if it runs another release
     */
    public <Q extends Record, R extends Record> R call(
            String address, BrokerCall<Q, R> call, Q request) {
        return admin().call(
                        address,
                        call.name(),
                        CallCodec.encode(request),
                        response -> CallCodec.decode(response, call.response()));
    }

    /** Sends a call to one broker group's master, and fails if there is none. */
    public <Q extends Record, R extends Record> R callMaster(
            String brokerGroup, BrokerCall<Q, R> call, Q request) {
        return call(admin().topicsOf(brokerGroup).master(), call, request);
    }

    /** Sends a read to all masters at once, as {@link GroupCalls#query} does. */
    public <Q extends Record, R extends Record> SortedMap<String, R> query(
            BrokerCall<Q, R> call, Q request) {
        return brokerGroups().query(group -> call(group.master(), call, request));
    }

    /** Sends a read to all masters at once, and records the unknown groups as omitted. */
    public <Q extends Record, R extends Record> GroupOutcomes<R> callAll(
            BrokerCall<Q, R> call, Q request) {
        GroupOutcomes<R> outcomes =
                brokerGroups().callAll(group -> call(group.master(), call, request));
        outcomes.failures().keySet().forEach(Omissions::add);
        return outcomes;
    }

    /**
     * Sends a read on which a change depends to all masters at once, and waits through elections.
     *
     * @throws WaystationException ({@code UNAVAILABLE}) if a broker group stays unknown
     */
    public <Q extends Record, R extends Record> SortedMap<String, R> requireAll(
            BrokerCall<Q, R> call, Q request) {
        return brokerGroups().awaitAll(group -> call(group.master(), call, request)).complete();
    }

    /** Reads the status of the replica at an address, also during a rolling upgrade. */
    public BrokerStatus status(String address) {
        try {
            return call(address, ReplicaCalls.STATUS, None.NONE);
        } catch (WaystationException e) {
            if (PreviousRelease.mayHaveResponded(e.responseCode())) {
                return PreviousRelease.status(admin().brokerRuntime(address));
            }
            throw e;
        }
    }

    /** Asks a broker group's master whether the group is drained, and whether it has JMS data. */
    public DrainStatus drainStatus(String brokerGroup) {
        return callMaster(brokerGroup, ReplicaCalls.DRAIN_STATUS, None.NONE);
    }

    /**
     * Waits while a broker group elects a master, so that a change does not miss what that group
     * has. Returns the masters that respond, and records the other groups as omitted.
     */
    public SortedMap<String, GroupTopics> awaitMasters() {
        return awaitKnown(GroupTopics::responding);
    }

    /** Like {@link #awaitMasters}, but returns the responses to an idempotent request. */
    public <R> SortedMap<String, R> awaitKnown(Function<GroupTopics, R> request) {
        GroupCalls groups = brokerGroups();
        return groups.known(groups.awaitAll(request));
    }

    /** Returns the broker groups that have no master or whose master does not respond, sorted. */
    public List<String> groupsWithoutMaster() {
        List<String> unknown =
                List.copyOf(brokerGroups().callAll(GroupTopics::responding).failures().keySet());
        unknown.forEach(Omissions::add);
        return unknown;
    }

    /**
     * Returns the error for a name that no master has reported, or throws if it may still exist.
     */
    public ManagementException absent(Rejection notFound, String name) {
        brokerGroups().confirmAbsent(name);
        return notFound.exception(name);
    }

    /** Returns all topics, including system, retry and dead-letter topics, sorted by name. */
    public List<Topic> topics() {
        return topics.current();
    }

    /** Returns the settings of all topics at each master. */
    public Settings<TopicConfig> topicSettings() {
        return topics.settings();
    }

    /** Returns all consumer groups except the console's own, sorted by name. */
    public List<ConsumerGroup> groups() {
        return groups.current().stream()
                .filter(group -> !group.name().equals(CONSOLE_GROUP))
                .toList();
    }

    public boolean hasTopic(String name) {
        return topics().stream().anyMatch(topic -> topic.name().equals(name));
    }

    /** Returns the size and incoming rate of each topic, omitting those whose request failed. */
    public Map<String, Load> topicLoads(Collection<String> names) {
        return loads(names, name -> Load.ofTopic(admin().topicCount(name)));
    }

    /**
     * Returns the lag and acknowledgement rate of each group, omitting those whose request failed.
     */
    public Map<String, Load> groupLoads(Collection<String> names) {
        return loads(names, name -> Load.ofGroup(admin().groupCount(name)));
    }

    /**
     * Requests the message count of each topic or group concurrently.
     *
     * @return the loads by name, omitting the names whose request failed
     */
    private Map<String, Load> loads(Collection<String> names, Function<String, Load> request) {
        Map<String, Load> loads = new ConcurrentHashMap<>();
        Function<String, Optional<Load>> read = Omissions.inherited(name -> load(name, request));
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (String name : names) {
                threads.execute(() -> read.apply(name).ifPresent(load -> loads.put(name, load)));
            }
        }
        return loads;
    }

    private static Optional<Load> load(String name, Function<String, Load> request) {
        try {
            Tracked<Load> load = Omissions.track(() -> request.apply(name));
            return Optional.of(load.isComplete() ? load.value() : load.value().partial());
        } catch (WaystationException | ManagementException e) {
            LOG.debug("Failed to read the statistics of {}: {}", name, e.toString());
            return Optional.empty();
        }
    }

    public synchronized Waystation client() {
        if (closed) {
            throw Rejection.SHUTTING_DOWN.exception();
        }
        Waystation current = client;
        String latest = nameServers.get();
        String list = latest.isEmpty() ? connectedTo : latest;
        boolean isTlsEnforced = tls.isEnforced();
        if (current == null || !list.equals(connectedTo) || wasTlsEnforced != isTlsEnforced) {
            if (list.isEmpty()) {
                throw Reason.FAILED.because(
                        "NAME_SERVER_STARTING",
                        "The name server of this node does not respond yet");
            }
            current =
                    Waystation.connect(
                            ClientOptions.of(list)
                                    .tls(clientTls())
                                    .credentials(keys)
                                    .ownBrokersOnly(true)
                                    .groupExecutor(Omissions::startInheriting)
                                    .callTimeoutMs(CALL_MS_MAX)
                                    .connectTimeoutMs(CALL_MS_MAX)
                                    .ioThreads(1)
                                    .callbackThreads(1));
            closeRetired();
            retired = client;
            connectedTo = list;
            wasTlsEnforced = isTlsEnforced;
            client = current;
        }
        return current;
    }

    private synchronized void closeRetired() {
        if (retired != null) {
            retired.close();
            retired = null;
        }
    }

    @Override
    public void close() {
        Waystation current;
        synchronized (this) {
            closed = true;
            current = client;
            client = null;
            closeRetired();
        }
        if (current != null) {
            current.close();
        }
    }

    /**
     * Opens a producer whose message size limit is the maximum that a broker can store. The caller
     * must close it.
     */
    public Producer producer() {
        return client().producer(
                        ProducerOptions.group(CONSOLE_GROUP)
                                .messageBytesMax(MessageLimits.BODY_BYTES_MAX));
    }
}
