package io.waystation.controller.node;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.controller.admin.KeyValueStore;
import io.waystation.controller.protocol.VoterOptions;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.raft.RaftGroups;
import io.waystation.raft.RaftStateMachine;
import io.waystation.raft.RaftTimes;
import io.waystation.raft.engine.SofaRaftGroups;
import io.waystation.spi.NodeId;
import io.waystation.spi.WaystationException;
import io.waystation.spi.log.MessageLog;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;
import io.waystation.transport.TcpTransport;

import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tests a single voter with real Raft, store and database, on a node with {@code
 * store.flush=async}.
 */
@SuppressWarnings("NullAway.Init") // JUnit calls the set-up method first.
final class VoterDiskTest {
    private static final NodeId SELF = new NodeId("n1");
    private static final Map<String, Object> STORE =
            Map.of(
                    "store.flush",
                    "async",
                    "store.flush.intervalMs",
                    "60000",
                    "store.lmdb.intervalMs",
                    "600000",
                    "store.journal.fileBytes",
                    "1048576",
                    "store.journal.firstFileBytes",
                    "1048576",
                    "store.tail.bytes",
                    "4194304");

    private final AtomicReference<String> failingMethod = new AtomicReference<>("");
    @TempDir Path directory;
    private TcpTransport transport;
    private ControllerNode node;

    @BeforeEach
    void start() {
        transport =
                TcpTransport.start(
                        SELF,
                        new String[] {"n1@127.0.0.1:1"},
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        "known to every node");
        ThreadEnvironment environment =
                new ThreadEnvironment((name, failure) -> failure.printStackTrace());
        GroupStoreProvider stores =
                faulty(GroupStoreProvider.class, new LmdbGroupStoreProvider(STORE));
        node =
                new ControllerNode(
                        new ControllerOptions(
                                SELF,
                                new VoterOptions(List.of(SELF), TestCluster.LONG, Map.of()),
                                directory),
                        transport,
                        faulty(RaftGroups.class, new SofaRaftGroups(transport, stores)),
                        new RaftTimes(700, 400, 1, 0),
                        environment,
                        BootClock.of(environment.clock()));
        put("before");
    }

    @AfterEach
    void stop() {
        transport.close();
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "MessageLog.append",
                "RaftStateMachine.apply",
                "RaftStateMachine.saveSnapshot"
            })
    void recoversFromAFailedWrite(String method) {
        failingMethod.set(method);
        var _ = tryPut("during");
        TestCluster.await(() -> !method.equals(failingMethod.get()), () -> method + " fails");
        put("after");
        put("later");
        TestCluster.await(
                () -> keys().containsAll(Set.of("before", "after", "later")),
                () -> "all keys in " + keys());
    }

    /**
     * Simulates a failed write to the database file, after which H2 shuts the database down
     * immediately.
     */
    @Test
    void recoversFromAClosedDatabase() throws SQLException {
        try (Connection connection =
                        DriverManager.getConnection(
                                "jdbc:h2:file:"
                                        + directory.resolve("controller")
                                        + ";IFEXISTS=TRUE");
                Statement statement = connection.createStatement()) {
            statement.execute("SHUTDOWN IMMEDIATELY");
        }
        put("after");
        TestCluster.await(() -> keys().contains("before"), () -> "the old key in " + keys());
    }

    @Test
    void fsyncsEveryCommand() throws IOException {
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold().withStackTrace();
            recording.start();
            for (int i = 0; i < 3; i++) {
                put("key" + i);
            }
            recording.dump(events);
        }
        long fsyncs =
                RecordingFile.readAllEvents(events).stream()
                        .filter(event ->
                                event.getStackTrace().getFrames().stream()
                                        .anyMatch(frame ->
                                                frame.getMethod()
                                                        .getName()
                                                        .equals("appendEntries")))
                        .count();
        assertTrue(fsyncs >= 3, fsyncs + " fsyncs");
    }

    private Set<String> keys() {
        return node.mastership()
                .keyValues()
                .read()
                .thenApply(all -> all.values().keySet())
                .exceptionally(noLeader -> Set.of())
                .toCompletableFuture()
                .join();
    }

    private void put(String key) {
        TestCluster.await(() -> tryPut(key).join(), () -> key + " is committed");
    }

    private CompletableFuture<Boolean> tryPut(String key) {
        KeyValueStore store = node.mastership().keyValues();
        return store.read()
                .thenCompose(seen -> store.change(seen.revision(), Map.of(key, "x")))
                .toCompletableFuture()
                .exceptionally(noLeader -> false);
    }

    /**
     * Wraps an object in a proxy that makes the selected method fail once. Stores, logs and state
     * machines that pass through the proxy are wrapped too.
     */
    private <T> T faulty(Class<T> type, T real) {
        InvocationHandler handler =
                (proxy, method, arguments) -> {
                    if ((type.getSimpleName() + "." + method.getName())
                            .equals(failingMethod.get())) {
                        failingMethod.set("");
                        throw new WaystationException(
                                WaystationException.Category.RETRY, "No space left on device");
                    }
                    for (int i = 0; i < method.getParameterCount(); i++) {
                        arguments[i] = faultyPart(arguments[i]);
                    }
                    try {
                        return faultyPart(method.invoke(real, arguments));
                    } catch (InvocationTargetException e) {
                        throw e.getTargetException();
                    }
                };
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private Object faultyPart(Object part) {
        return switch (part) {
            case GroupStore store -> faulty(GroupStore.class, store);
            case MessageLog log -> faulty(MessageLog.class, log);
            case RaftStateMachine machine -> faulty(RaftStateMachine.class, machine);
            case null, default -> part;
        };
    }
}
