package io.waystation.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.body.BrokerData;
import io.waystation.wire.body.ClusterInfo;
import io.waystation.wire.net.IoThreads;
import io.waystation.wire.net.RemotingOptions;
import io.waystation.wire.net.RemotingServer;
import io.waystation.wire.net.RequestRouter;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Function;

/** Tests the fan-out against a name server that gives a prepared series of responses. */
final class GroupCallsTest {
    private static final ClusterInfo BOTH = new ClusterInfo(List.of(running("g1"), running("g2")));
    private static final ClusterInfo ELECTING = withoutSecondFor(0);
    private static final ClusterInfo DOWN = withoutSecondFor(GroupCalls.ELECTION_MS_MAX);

    /** The last response repeats. */
    private final Queue<ClusterInfo> listings = new ConcurrentLinkedQueue<>();

    private final IoThreads threads = new IoThreads("name-server", 1);
    private final RemotingServer nameServer;
    private final Waystation client;

    GroupCallsTest() throws IOException {
        RequestRouter router =
                new RequestRouter()
                        .on(
                                RequestCode.GET_BROKER_CLUSTER_INFO,
                                (channel, request) ->
                                        channel.respond(
                                                request.response(ResponseCode.SUCCESS)
                                                        .withBody(next().encode())));
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        nameServer = RemotingServer.start(address, threads, router, new RemotingOptions());
        client =
                Waystation.connect(ClientOptions.of("127.0.0.1:" + nameServer.address().getPort()));
    }

    @AfterEach
    void close() {
        client.close();
        nameServer.close();
        threads.close();
    }

    @Test
    void waitsThroughAnElection() {
        listings.addAll(List.of(ELECTING, ELECTING, BOTH));

        assertEquals(
                List.of("g1", "g2"), names(client.admin().requiringAllGroups(), GroupTopics::name));
    }

    @Test
    void doesNotWaitDuringALongOutage() {
        listings.addAll(List.of(DOWN, BOTH));

        String error =
                assertThrows(
                                WaystationException.class,
                                () -> names(client.admin().requiringAllGroups(), GroupTopics::name))
                        .getMessage();

        assertTrue(error.contains("'waystation broker-group delete g2 --force'"), error);
    }

    @Test
    void aReadNamesAGroupWithoutAMaster() {
        listings.addAll(List.of(ELECTING, BOTH));
        UnknownGroups unknown = new UnknownGroups();

        assertEquals(List.of("g1"), names(client.admin().reportingTo(unknown), GroupTopics::name));
        assertEquals(List.of("g2"), unknown.names());
    }

    @Test
    void aSilentMasterFailsAReadUnlessItIsReported() {
        listings.add(BOTH);
        UnknownGroups unknown = new UnknownGroups();
        Function<GroupTopics, String> request = group -> failSecond(group, Failure.UNCERTAIN);

        assertThrows(WaystationException.class, () -> names(client.admin(), request));
        assertEquals(List.of("g1"), names(client.admin().reportingTo(unknown), request));
        assertEquals(List.of("g2"), unknown.names());
    }

    @Test
    void aRefusalIsNotTakenForAnOutage() {
        listings.add(BOTH);
        Admin admin = client.admin().reportingTo(new UnknownGroups());

        assertThrows(
                WaystationException.class,
                () -> names(admin, group -> failSecond(group, Failure.REFUSED)));
    }

    @Test
    void aChangeWithAnUnknownOutcomeIsNotRepeatedAndSaysWhatIsDone() {
        listings.add(BOTH);
        List<String> attempts = new ArrayList<>();

        WaystationException error =
                assertThrows(
                        WaystationException.class,
                        () ->
                                client.admin()
                                        .brokerGroups()
                                        .change(
                                                List.of("g1", "g2"),
                                                group -> {
                                                    attempts.add(group.name());
                                                    failSecond(group, Failure.UNCERTAIN);
                                                }));

        assertEquals(List.of("g1", "g2"), attempts);
        assertTrue(error.mayHaveHappened());
        assertTrue(error.getMessage().contains("done in g1, but has failed in broker group g2"));
    }

    private ClusterInfo next() {
        return listings.size() > 1 ? listings.remove() : listings.element();
    }

    private static List<String> names(Admin admin, Function<GroupTopics, String> request) {
        return List.copyOf(admin.brokerGroups().query(request).values());
    }

    private static String failSecond(GroupTopics group, Failure failure) {
        if (group.name().equals("g2")) {
            throw new WaystationException(failure, "injected");
        }
        return group.name();
    }

    private static BrokerData running(String name) {
        return new BrokerData("cluster", name, Map.of(0L, "127.0.0.1:1"), null);
    }

    private static ClusterInfo withoutSecondFor(long ms) {
        return new ClusterInfo(List.of(running("g1")), Map.of("g2", ms));
    }
}
