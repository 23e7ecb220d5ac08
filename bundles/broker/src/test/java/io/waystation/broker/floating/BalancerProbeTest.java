package io.waystation.broker.floating;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.floating.BalancerProbe.Verdict;
import io.waystation.spi.GroupName;
import io.waystation.wire.health.HealthCheck;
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
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

class BalancerProbeTest {
    private final IoThreads threads = new IoThreads("probe-test", 1);
    private final List<RemotingServer> servers = new ArrayList<>();
    private final BalancerProbe probe = new BalancerProbe(new GroupName("g1"), Optional::empty);

    @AfterEach
    void close() {
        servers.forEach(RemotingServer::close);
        threads.close();
    }

    @Test
    void acceptsOnlyAnAddressThatLeadsToTheMasterItself() throws IOException {
        String master = serve("g1", true);
        assertEquals(Verdict.WORKS, probe.run(master, master).verdict());
        assertFails("master of another cluster", serve("g1", true), master);
        assertFails("not the master", serve("g1", false), master);
        assertFails("does not belong to this group", serve("g2", true), master);
    }

    @Test
    void blamesTheBalancerOnlyWhileTheMasterServes() throws IOException {
        String master = serve("g1", true);
        String slave = serve("g1", false);
        String closed = serve("g1", true);
        servers.removeLast().close();
        assertEquals(Verdict.FAILS, probe.run(closed, master).verdict());
        assertEquals(Verdict.UNKNOWN, probe.run(closed, slave).verdict());
        assertEquals(Verdict.UNKNOWN, probe.run(closed, closed).verdict());
        assertEquals(Verdict.UNKNOWN, probe.run(master, closed).verdict());
    }

    private void assertFails(String cause, String balancer, String master) {
        BalancerProbe.Result result = probe.run(balancer, master);
        assertEquals(Verdict.FAILS, result.verdict());
        assertTrue(result.cause().contains(cause), result.cause());
    }

    private String serve(String group, boolean isUp) throws IOException {
        HealthCheck check =
                new HealthCheck(
                        HealthCheck.masterPath(group),
                        () -> CompletableFuture.completedFuture(isUp));
        servers.add(
                RemotingServer.start(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        threads,
                        new RequestRouter(),
                        new RemotingOptions().healthCheck(check)));
        return "127.0.0.1:" + servers.getLast().address().getPort();
    }
}
