package io.waystation.management.core.connect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.client.WaystationException;
import io.waystation.internal.call.CallCodec;
import io.waystation.internal.call.DeletionCalls;
import io.waystation.internal.call.None;
import io.waystation.internal.call.ReplicaCalls;
import io.waystation.internal.call.ReplicaCalls.MessageCount;
import io.waystation.internal.certificate.ClientCertificates;
import io.waystation.internal.tls.NodeTls;
import io.waystation.management.core.connect.Omissions.Tracked;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.body.DataVersion;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TopicConfig;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestHandler;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/** Tests management's connection against brokers that give prepared responses. */
final class ClusterTest {
    private static final int GROUPS = 30;
    private static final int READERS = 2;

    private final IoThreads threads = new IoThreads("servers", 1);
    private final List<RemotingServer> servers = new ArrayList<>();
    private final List<BrokerData> groups = new CopyOnWriteArrayList<>();
    private final Cluster cluster;

    ClusterTest() throws IOException {
        String nameServer =
                listen((channel, request) ->
                        channel.respond(success(request, new ClusterInfo(groups).encode())));
        cluster =
                new Cluster(
                        () -> nameServer,
                        Optional::empty,
                        NodeTls.disabled(),
                        ClientCertificates.off());
    }

    @AfterEach
    void close() {
        cluster.close();
        servers.forEach(RemotingServer::close);
        threads.close();
    }

    /**
     * No master responds until every reader's request to every group is waiting, so no wait for the
     * silent group follows another. That group then drops its connection, which ends the wait as
     * the timeout would.
     */
    @Test
    @Timeout(20)
    void theTopicListWaitsOnlyOnceForASilentGroup() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<Boolean> allAsked = new CompletableFuture<>();
        for (int i = 0; i < GROUPS; i++) {
            String name = "g" + i;
            byte[] topics =
                    TopicConfig.encodeTable(
                            Map.of(name, new TopicConfig(name, 1, 1, 6, false)),
                            new DataVersion(0, 0, 0));
            addGroup(
                    name,
                    (channel, request) -> {
                        var _ =
                                allAsked.thenRun(
                                        name.equals("g0")
                                                ? channel::close
                                                : () -> channel.respond(success(request, topics)));
                        if (requests.incrementAndGet() == GROUPS * READERS) {
                            allAsked.complete(true);
                        }
                    });
        }

        CompletableFuture<Tracked<List<Topic>>> other =
                CompletableFuture.supplyAsync(
                        () -> Omissions.track(cluster::topics), Thread::startVirtualThread);
        Tracked<List<Topic>> list = Omissions.track(cluster::topics);

        assertEquals(GROUPS - 1, list.value().size());
        assertEquals(List.of("g0"), list.groups());
        assertEquals(list, other.join());
        assertEquals(GROUPS * READERS, requests.get());
    }

    @Test
    void aMasterOfAnotherReleaseIsUnknown() throws IOException {
        addGroup(
                "new",
                (channel, request) ->
                        channel.respond(success(request, CallCodec.encode(new MessageCount(5)))));
        addGroup(
                "lacksFigure",
                (channel, request) ->
                        channel.respond(success(request, CallCodec.encode(None.NONE))));
        addGroup("old", previousRelease(ResponseCode.REQUEST_CODE_NOT_SUPPORTED));

        assertEquals(
                new Tracked<>(Map.of("new", new MessageCount(5)), List.of("lacksFigure", "old")),
                Omissions.track(() -> cluster.query(ReplicaCalls.MESSAGE_COUNT, None.NONE)));
        String error =
                assertThrows(WaystationException.class, () -> cluster.drainStatus("old"))
                        .getMessage();
        assertTrue(error.contains("runs another release"), error);
    }

    @Test
    void aMasterOfAnotherReleaseIsNeverTakenForEmpty() throws IOException {
        byte[] empty = CallCodec.encode(new DeletionCalls.Deletions(0, false, List.of()));
        addGroup("new", (channel, request) -> channel.respond(success(request, empty)));
        addGroup("old", previousRelease(ResponseCode.REQUEST_CODE_NOT_SUPPORTED));

        assertEquals(
                new Tracked<>(Set.of("new"), List.of("old")),
                Omissions.track(
                        () -> cluster.callAll(DeletionCalls.LIST, None.NONE).responses().keySet()));
        String error =
                assertThrows(
                                WaystationException.class,
                                () -> cluster.requireAll(DeletionCalls.LIST, None.NONE))
                        .getMessage();
        assertTrue(error.contains("broker group old"), error);
    }

    @Test
    void readsTheStatusOfThePreviousReleaseAtEitherSite() throws IOException {
        String primary = listen(previousRelease(ResponseCode.REQUEST_CODE_NOT_SUPPORTED));
        String mirror = listen(previousRelease(ResponseCode.SERVICE_NOT_AVAILABLE));

        assertEquals("master", cluster.status(primary).role());
        assertEquals("master", cluster.status(mirror).role());
    }

    private static RequestHandler previousRelease(int responseToOthers) {
        byte[] runtime = TextTable.encode(Map.of("waystation.role", "master"));
        return (channel, request) ->
                channel.respond(
                        request.code() == RequestCode.GET_BROKER_RUNTIME_INFO
                                ? success(request, runtime)
                                : request.response(responseToOthers));
    }

    private static RemotingCommand success(RemotingCommand request, byte[] body) {
        return request.response(ResponseCode.SUCCESS).withBody(body);
    }

    private void addGroup(String name, RequestHandler master) throws IOException {
        groups.add(new BrokerData("cluster", name, Map.of(0L, listen(master)), null));
    }

    private String listen(RequestHandler handler) throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        servers.add(RemotingServer.start(any, threads, handler, new RemotingOptions()));
        return "127.0.0.1:" + servers.getLast().address().getPort();
    }
}
