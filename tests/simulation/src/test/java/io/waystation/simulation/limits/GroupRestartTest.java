package io.waystation.simulation.limits;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.memory.PlainStores;
import io.waystation.broker.node.HostedGroup;
import io.waystation.broker.node.NodeServices;
import io.waystation.broker.node.NodeThreads;
import io.waystation.broker.single.SingleReplicationStrategy;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.env.ThreadEnvironment;
import io.waystation.internal.mastership.NoController;
import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.ZoneNetworks;
import io.waystation.internal.store.GroupStore;
import io.waystation.internal.store.GroupStoreProvider;
import io.waystation.internal.transport.StandaloneTransport;
import io.waystation.nameserver.LocalNameServer;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;
import io.waystation.spi.env.NodeEnvironment;
import io.waystation.spi.env.SerialExecutor;
import io.waystation.spi.replication.Replica;
import io.waystation.spi.replication.ReplicaContext;
import io.waystation.spi.replication.ReplicationStrategy;
import io.waystation.store.lmdb.LmdbGroupStoreProvider;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests the automatic restart of a failed broker group. */
final class GroupRestartTest {
    private final AtomicInteger opened = new AtomicInteger();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final CountDownLatch delayed = new CountDownLatch(1);
    private final NodeEnvironment environment =
            new ThreadEnvironment((name, failure) -> failure.printStackTrace());

    @ParameterizedTest
    @CsvSource({"false,2", "true,1"})
    void reopensTheStoreUnlessAnFsyncFailedWhileClosing(
            boolean failsFsync, int expectedOpens, @TempDir Path directory) throws Exception {
        try (LocalNameServer nameServer = new LocalNameServer();
                NodeThreads threads = new NodeThreads()) {
            NodeServices node = services(nameServer, threads, environment, failsFsync);
            // Closing the group blocks until any restart in progress has finished, so the number of
            // opens is final afterwards.
            try (HostedGroup group =
                    new HostedGroup(OneBroker.options(directory), node, endpoint -> {})) {
                group.attach(new FailsOnce());
                assertTrue(closed.await(OneBroker.TIMEOUT_MS, TimeUnit.MILLISECONDS));
            }
        }
        assertEquals(expectedOpens, opened.get());
    }

    @Test
    void aReplacedStrategyEndsTheDelay(@TempDir Path directory) throws Exception {
        CountDownLatch ready = new CountDownLatch(1);
        try (LocalNameServer nameServer = new LocalNameServer();
                NodeThreads threads = new NodeThreads();
                HostedGroup group =
                        new HostedGroup(
                                OneBroker.options(directory),
                                services(nameServer, threads, withEndlessRestartDelay(), false),
                                endpoint -> ready.countDown())) {
            ReplicationStrategy broken = new FailsOnce();
            group.attach(broken);
            assertTrue(delayed.await(OneBroker.TIMEOUT_MS, TimeUnit.MILLISECONDS));

            group.detach(broken);
            group.attach(new SingleReplicationStrategy());

            assertTrue(ready.await(OneBroker.TIMEOUT_MS, TimeUnit.MILLISECONDS));
        }
        assertEquals(2, opened.get());
    }

    private NodeServices services(
            LocalNameServer nameServer,
            NodeThreads threads,
            NodeEnvironment used,
            boolean failsFsync) {
        GroupStoreProvider real =
                new LmdbGroupStoreProvider(
                        Map.of(
                                "store.state.bytesMax",
                                64L << 20,
                                "store.journal.fileBytes",
                                8L << 20));
        return new NodeServices(
                new PlainStores() {
                    @Override
                    public GroupStore open(GroupName name, Path path) {
                        return intercepted(real.open(name, path), failsFsync);
                    }
                },
                nameServer.registry(),
                new ClientZones("", () -> ZoneNetworks.NONE),
                new OpenAccess(),
                new StandaloneTransport(new NodeId("n1")),
                NoController.INSTANCE,
                used,
                threads);
    }

    private NodeEnvironment withEndlessRestartDelay() {
        return proxy(
                NodeEnvironment.class,
                (proxy, method, arguments) -> {
                    Object result = method.invoke(environment, arguments);
                    return result instanceof SerialExecutor executor
                                    && arguments[0].toString().endsWith("-lives")
                            ? withEndlessDelays(executor)
                            : result;
                });
    }

    private SerialExecutor withEndlessDelays(SerialExecutor executor) {
        return proxy(
                SerialExecutor.class,
                (proxy, method, arguments) -> {
                    if (method.getName().equals("schedule")) {
                        arguments[0] = TimeUnit.DAYS.toNanos(1);
                        delayed.countDown();
                    }
                    return method.invoke(executor, arguments);
                });
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(
                Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private GroupStore intercepted(GroupStore store, boolean failsFsync) {
        opened.incrementAndGet();
        return proxy(
                GroupStore.class,
                (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        closed.countDown();
                    }
                    if (method.getName().equals("isSafeToReopen")
                            && failsFsync
                            && closed.getCount() == 0) {
                        return false;
                    }
                    return method.invoke(store, arguments);
                });
    }

    private final class FailsOnce implements ReplicationStrategy {
        @Override
        public String name() {
            return "single";
        }

        @Override
        public Replica open(ReplicaContext context) {
            if (opened.get() == 1) {
                throw new IllegalStateException("planted failure");
            }
            return new SingleReplicationStrategy().open(context);
        }
    }
}
