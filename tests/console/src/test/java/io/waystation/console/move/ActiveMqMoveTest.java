package io.waystation.console.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;

import io.waystation.apiclient.ApiClient;
import io.waystation.apiclient.ApiException;
import io.waystation.system.drill.TestCluster;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Moves a running ActiveMQ Classic onto three secured nodes, and back, with the manual's commands.
 * The applications use a node that stays, so that no failure excuses a repeated delivery.
 */
@Tag("full")
@Tag("migration")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ActiveMqMoveTest {
    private static final int BACKLOG = 10;
    private static final int DEAD_LETTERS = 3;
    private static final String DEAD_LETTER_QUEUE = "ActiveMQ.DLQ";
    private static final String REMINDERS = "SHOP.REMINDERS";

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final Deliveries deliveries = new Deliveries();
    private TestCluster nodes;
    private String master;
    private String survivor;
    private ApiClient api;
    private Site oldSite;
    private Site newSite;

    @BeforeEach
    void importTheConfiguration(@TempDir Path directory) throws Exception {
        Classic classic = keep(new Classic(directory));
        oldSite = classic.site();
        SecuredCluster cluster = keep(new SecuredCluster(directory));
        nodes = cluster.nodes;
        master = nodes.writableMaster().node();
        survivor = master.equals("n1") ? "n2" : "n1";
        newSite = cluster.site(survivor);
        api = keep(nodes.administrator(survivor));

        run("plugin install migration-jms");
        run("migrate activemq --force", classic.configuration());
        assertTrue(api.get("/access-control").required("on").asBoolean());
        Path password = Files.writeString(directory.resolve("password"), "admin-password");
        run(
                "bridge broker put old --url %s --remote-user admin --remote-password-file"
                        .formatted(classic.url()),
                List.of(password.toString()));
        run("bridge broker upload old", Classic.clientJars());
    }

    @Test
    void deliversEachMessageOnceAlthoughTheMasterIsKilledHalfway() throws Exception {
        try (Applications before = new Applications(oldSite, deliveries)) {
            before.work();
            before.awaitAll();
            before.stop();
        }
        Shop oldProducer = keep(new Shop(oldSite, "shop", deliveries));
        leaveBacklog(oldProducer);
        try (Shop reminding = new Shop(oldSite, "shop", new Deliveries())) {
            reminding.send(REMINDERS, Duration.ofDays(1));
        }

        // The limit keeps half of these messages at Classic until the master has been killed.
        run("jms put-policy ORDERS.ABROAD.> messagesMax=" + BACKLOG / 2);
        Applications after = keep(new Applications(newSite, deliveries));
        AtomicBoolean isMoved = new AtomicBoolean();
        FutureTask<Void> traffic = new FutureTask<>(() -> sendUntil(isMoved, oldProducer));
        keep(() -> isMoved.set(true));
        Thread.startVirtualThread(traffic);
        int delivered = deliveries.count();
        run("bridge create all > --broker old --direction INBOUND");
        await().until(() -> deliveries.count() > delivered + 50 * BACKLOG);
        assertEquals(master, status("all").required("node").asText());
        assertThrows(ApiException.class, () -> api.delete("/bridges/all"));

        nodes.cluster().kill(master);
        await().untilAsserted(() -> assertTrue(status("all").required("queues").asInt() > 200));
        assertNotEquals(master, status("all").required("node").asText());
        after.shop.consume(Shop.FOREIGN_ORDERS);
        after.work();
        isMoved.set(true);
        traffic.get();
        oldProducer.close();

        await().until(() -> queue(DEAD_LETTER_QUEUE).required("depth").asInt() == DEAD_LETTERS);
        run("jms retry " + DEAD_LETTER_QUEUE);
        after.shop.consume(List.of(Shop.PAYMENTS));
        after.awaitAll();
        finish("all");
        assertEquals(1, queue(REMINDERS).required("scheduled").asInt());
        run("jms purge --yes " + REMINDERS);
        assertNothingFollows(after);
    }

    @Test
    void goesBack() throws Exception {
        Shop oldProducer = keep(new Shop(oldSite, "shop", deliveries));
        oldProducer.send(List.of(Shop.PRICES, Shop.INVOICES, Shop.REPORTS), BACKLOG);
        run("bridge create all > --broker old --direction INBOUND");
        try (Applications moved = new Applications(newSite, deliveries)) {
            moved.work();
            moved.awaitAll();
            moved.stop();
        }
        // These cross twice.
        oldProducer.send(List.of(Shop.PRICES, Shop.INVOICES, Shop.REPORTS), BACKLOG);
        await().until(() -> queue(Shop.REPORTS).required("depth").asInt() == BACKLOG);
        Shop newProducer = keep(new Shop(newSite, "shop", deliveries));
        leaveBacklog(newProducer);

        run("bridge pause all");
        run("bridge create back > --broker old --direction OUTBOUND");
        finish("all");
        Applications returned = keep(new Applications(oldSite, deliveries));
        returned.shop.consume(Shop.FOREIGN_ORDERS);
        keep(new Shop(oldSite, "admin", deliveries)).consume(DEAD_LETTER_QUEUE, Shop.PAYMENTS);
        returned.work();
        newProducer.send(List.of(Shop.PRICES, Shop.INVOICES), BACKLOG);
        returned.awaitAll();
        finish("back");
        assertNothingFollows(returned);
    }

    private static void leaveBacklog(Shop shop) throws Exception {
        shop.send(Shop.DOMESTIC_ORDERS, BACKLOG);
        shop.send(Shop.FOREIGN_ORDERS, BACKLOG);
        shop.send(List.of(Shop.PRICES, Shop.INVOICES, Shop.REPORTS), BACKLOG);
        shop.failPayments(DEAD_LETTERS);
        // Some fall due before the move, some during it and some after it.
        for (int seconds = 5; seconds <= 120; seconds += 5) {
            for (String to : List.of(Shop.PRICES, Shop.INVOICES, Shop.DOMESTIC_ORDERS.getFirst())) {
                shop.send(to, Duration.ofSeconds(seconds));
            }
        }
    }

    private static Void sendUntil(AtomicBoolean isMoved, Shop shop) throws Exception {
        for (int i = 0; !isMoved.get(); i++) {
            shop.send(List.of(Shop.PRICES, Shop.INVOICES, Shop.DOMESTIC_ORDERS.get(i % 100)), 1);
            // This sets the rate of the traffic.
            Thread.sleep(50);
        }
        return null;
    }

    /** A last message behind all others shows that no repeat waits in any queue. */
    private void assertNothingFollows(Applications applications) throws Exception {
        applications.shop.send(Shop.DOMESTIC_ORDERS, 1);
        applications.shop.send(Shop.FOREIGN_ORDERS, 1);
        applications.work();
        applications.awaitAll();
        applications.stop();
        await().untilAsserted(() ->
                assertEquals(
                        List.of(),
                        api.get("/jms/queues")
                                .valueStream()
                                .filter(queue -> queue.required("depth").asLong() != 0)
                                .toList()));
    }

    /** Deletes a bridge without force, as soon as nothing remains. */
    private void finish(String bridge) {
        await().untilAsserted(() -> api.delete("/bridges/" + bridge));
    }

    private JsonNode status(String bridge) {
        return api.get("/bridges")
                .valueStream()
                .filter(each -> each.at("/bridge/name").asText().equals(bridge))
                .findFirst()
                .orElseThrow();
    }

    private JsonNode queue(String name) {
        return api.get("/jms/queues/" + name);
    }

    private void run(String command) {
        run(command, List.of());
    }

    private void run(String command, List<String> files) {
        nodes.commandAsAdministratorAt(
                survivor,
                Stream.concat(Stream.of(command.split(" ")), files.stream())
                        .toArray(String[]::new));
    }

    private static ConditionFactory await() {
        return Awaitility.await()
                .atMost(TestCluster.LIMIT)
                .pollInterval(Duration.ofMillis(500))
                .ignoreException(ApiException.class);
    }

    private <T extends AutoCloseable> T keep(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void closeAll() throws Exception {
        if (!resources.isEmpty()) {
            try (var _ = resources.pop()) {
                // The older resources close even if this one fails.
            } finally {
                closeAll();
            }
        }
    }
}
