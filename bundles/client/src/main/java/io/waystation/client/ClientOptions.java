package io.waystation.client;

import io.waystation.wire.Credentials;
import io.waystation.wire.net.Addresses;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Client options. Not thread-safe; do not change them after {@link Waystation#connect}. */
public final class ClientOptions {

    private final List<String> nameServers;
    private final List<Interceptor> interceptors = new ArrayList<>();
    private String clientId = ClientIds.clientId();
    private int connectTimeoutMs = 1_000;
    private int callTimeoutMs = 3_000;
    private int routeRefreshMs = 30_000;
    private int heartbeatMs = 30_000;
    private int ioThreads = 1;
    private int callbackThreads = 2;
    private boolean trace;
    private boolean ownBrokersOnly;
    private Executor groupExecutor =
            task -> ClientCore.threadFactory("waystation-admin").newThread(task).start();
    private @Nullable String zone;
    private TlsOptions tls = TlsOptions.disabled();
    private Supplier<Optional<Credentials>> credentials = Optional::empty;

    private ClientOptions(List<String> nameServers) {
        this.nameServers = Collections.unmodifiableList(nameServers);
    }

    /**
     * Returns default options for the given name servers.
     *
     * @param nameServers {@code host:port} addresses, separated by {@code ;} or {@code ,}
     * @throws IllegalArgumentException if the list is empty or an address is not {@code host:port}
     */
    public static ClientOptions of(String nameServers) {
        List<String> list = new ArrayList<>();
        for (String part : Arrays.asList(nameServers.split("[;,]", 0))) {
            String address = part.trim();
            if (!address.isEmpty()) {
                Addresses.parse(address);
                list.add(address);
            }
        }
        if (list.isEmpty()) {
            throw new IllegalArgumentException("no name server: '" + nameServers + "'");
        }
        return new ClientOptions(list);
    }

    /**
     * Sets the client id, which must be unique among the members of each group that this client
     * joins. The default consists of the host's address, the process id and a random suffix.
     */
    public ClientOptions clientId(String id) {
        if (id.isEmpty()) {
            throw new IllegalArgumentException("clientId must not be empty");
        }
        clientId = id;
        return this;
    }

    /** Sets the connect timeout; default 1,000 ms. */
    public ClientOptions connectTimeoutMs(int ms) {
        connectTimeoutMs = positive(ms, "connectTimeoutMs");
        return this;
    }

    /** Sets the timeout of requests other than sends; default 3,000 ms. */
    public ClientOptions callTimeoutMs(int ms) {
        callTimeoutMs = positive(ms, "callTimeoutMs");
        return this;
    }

    /**
     * Sets the interval at which topic routes are refreshed; default 30,000 ms. A failed request
     * also triggers an immediate refresh.
     */
    public ClientOptions routeRefreshMs(int ms) {
        routeRefreshMs = positive(ms, "routeRefreshMs");
        return this;
    }

    /** Sets the heartbeat interval; default 30,000 ms. */
    public ClientOptions heartbeatMs(int ms) {
        heartbeatMs = positive(ms, "heartbeatMs");
        return this;
    }

    /** Sets the number of I/O threads; default 1, which is enough for about 100,000 messages/s. */
    public ClientOptions ioThreads(int count) {
        ioThreads = positive(count, "ioThreads");
        return this;
    }

    /** Sets the number of threads that complete the futures of asynchronous sends; default 2. */
    public ClientOptions callbackThreads(int count) {
        callbackThreads = positive(count, "callbackThreads");
        return this;
    }

    /** Sets the access key and secret key for a cluster with access control; default: none. */
    public ClientOptions credentials(Credentials keys) {
        Optional<Credentials> fixed = Optional.of(keys);
        return credentials(() -> fixed);
    }

    /**
     * Sets a supplier of credentials, so that they can change while the client runs.
     *
     * @param keys supplies the current credentials. It is called for each request, on any thread,
     *     and must not block
     */
    public ClientOptions credentials(Supplier<Optional<Credentials>> keys) {
        credentials = keys;
        return this;
    }

    /**
     * Sets the TLS options for connections to name servers and brokers, such as {@code
     * TlsOptions.trusting(caFile)}; default: no TLS.
     */
    public ClientOptions tls(TlsOptions options) {
        tls = options;
        return this;
    }

    /** Declares the client's zone for local-first topics; default: the zone of its address. */
    public ClientOptions zone(String name) {
        zone = name;
        return this;
    }

    /**
     * Sets whether the client reports its sends and deliveries for the message trace; default
     * false. A background thread sends the records, and drops them if more than 16,384 are waiting.
     */
    public ClientOptions trace(boolean on) {
        trace = on;
        return this;
    }

    /**
     * Sets whether routes omit the RocketMQ brokers that a migration adds, and give each master's
     * own address instead of its load balancer's; default false. It is meant for administration
     * tools, which must reach one particular broker. Connections therefore also close when the DNS
     * record of their host changes.
     */
    public ClientOptions ownBrokersOnly(boolean on) {
        ownBrokersOnly = on;
        return this;
    }

    /**
     * Sets where {@link Admin} waits for each broker group when it asks several at once. The
     * executor must start every task immediately. The default starts a daemon thread for each.
     */
    public ClientOptions groupExecutor(Executor executor) {
        groupExecutor = executor;
        return this;
    }

    /**
     * Adds an interceptor for all producers and consumers of the client, such as {@link
     * OpenTelemetryInterceptor}. Interceptors are called in the order in which they were added.
     */
    public ClientOptions interceptor(Interceptor interceptor) {
        interceptors.add(interceptor);
        return this;
    }

    List<Interceptor> interceptors() {
        return interceptors;
    }

    Executor groupExecutor() {
        return groupExecutor;
    }

    boolean isOwnBrokersOnly() {
        return ownBrokersOnly;
    }

    boolean isTracing() {
        return trace;
    }

    @Nullable String zone() {
        return zone;
    }

    TlsOptions tls() {
        return tls;
    }

    List<String> nameServers() {
        return nameServers;
    }

    String clientId() {
        return clientId;
    }

    int connectTimeoutMs() {
        return connectTimeoutMs;
    }

    int callTimeoutMs() {
        return callTimeoutMs;
    }

    /**
     * Returns the total timeout of a blocking call. It allows time to look up the route, to connect
     * and to receive the response.
     */
    long awaitMs() {
        return connectTimeoutMs + 2L * callTimeoutMs;
    }

    int routeRefreshMs() {
        return routeRefreshMs;
    }

    int heartbeatMs() {
        return heartbeatMs;
    }

    int ioThreads() {
        return ioThreads;
    }

    int callbackThreads() {
        return callbackThreads;
    }

    Supplier<Optional<Credentials>> credentials() {
        return credentials;
    }

    static int positive(int value, String name) {
        if (value <= 0) {
            throw new IllegalArgumentException(name + " must be positive: " + value);
        }
        return value;
    }
}
