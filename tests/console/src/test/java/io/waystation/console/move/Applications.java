package io.waystation.console.move;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.drill.StompPage;
import io.waystation.system.drill.TestCluster;

import jakarta.jms.JMSException;

import java.io.IOException;
import java.io.PrintWriter;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** The shop's consumers in Java, in Python and in a browser, all at one broker. Not thread-safe. */
final class Applications implements AutoCloseable {
    final Shop shop;

    private final Deliveries deliveries;
    private final StompPage page = new StompPage();
    private final Process analyst;
    private final PrintWriter forecasts;
    private final Thread reports;
    private int pricesSeen;

    Applications(Site site, Deliveries deliveries)
            throws IOException, JMSException, URISyntaxException {
        this.deliveries = deliveries;
        page.connect(List.of(site.webSocket()), "visitor", "visitor-password");
        page.subscribe("/queue/" + Shop.WEB_PRICES);

        Path script = Path.of(Applications.class.getResource("analyst.py").toURI());
        List<String> command = new ArrayList<>(List.of("/usr/bin/python3", script.toString()));
        command.addAll(site.python());
        analyst = new ProcessBuilder(command).redirectErrorStream(true).start();
        forecasts = new PrintWriter(analyst.outputWriter(), true);
        reports =
                Thread.startVirtualThread(() ->
                        analyst.inputReader()
                                .lines()
                                .forEach(body -> deliveries.record(Shop.REPORTS, body)));

        shop = new Shop(site, "shop", deliveries);
        shop.consume(Shop.DOMESTIC_ORDERS);
        shop.consume(
                List.of(
                        Shop.BILLING_PRICES,
                        Shop.INVOICES,
                        Shop.ARCHIVE,
                        Shop.FORECASTS,
                        Shop.CLICKS));
    }

    /** Lets each application send to the others. */
    void work() throws JMSException {
        shop.send(List.of(Shop.PRICES, Shop.INVOICES, Shop.REPORTS), 10);
        for (int i = 0; i < 10; i++) {
            String body = UUID.randomUUID().toString();
            deliveries.expect(body, List.of(Shop.FORECASTS, Shop.CLICKS));
            forecasts.println(body);
            page.send("/queue/" + Shop.CLICKS, body, Map.of());
        }
    }

    /** Waits until each message has been delivered, and fails if one was delivered twice. */
    void awaitAll() {
        deliveries.awaitAll(() -> {
            List<String> prices = page.bodies();
            for (; pricesSeen < prices.size(); pricesSeen++) {
                deliveries.record(Shop.WEB_PRICES, prices.get(pricesSeen));
            }
            page.errors().forEach(deliveries::fail);
        });
    }

    /** Ends each application in order, so that its acknowledgements are stored. */
    void stop() throws InterruptedException, JMSException {
        shop.close();
        page.run("return client.deactivate()");
        forecasts.close();
        assertTrue(reports.join(TestCluster.LIMIT));
        assertEquals(0, analyst.waitFor());
        awaitAll();
    }

    @Override
    public void close() throws JMSException {
        analyst.destroyForcibly();
        try (page) {
            shop.close();
        }
    }
}
