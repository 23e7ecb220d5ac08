package io.waystation.management.cluster.plugin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.management.cluster.plugin.PluginPanel.Table;
import io.waystation.management.cluster.plugin.PluginPanel.Text;
import io.waystation.spi.console.ConsolePanel;
import io.waystation.spi.console.PanelPart;
import io.waystation.spi.console.PanelPart.Paragraph;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;

/** Tests reading the panels that plugins register in an OSGi container. */
final class PluginPanelsTest {
    private static final List<PanelPart> FINE = List.of(new Paragraph("fine"));

    /** A timeout that is long enough for a heavily loaded machine. */
    private static final long TIMEOUT_MS = 60_000;

    private Framework container;
    private PluginPanels panels;

    private record Panel(String title, Callable<List<PanelPart>> answer) implements ConsolePanel {
        @Override
        public List<PanelPart> parts() throws Exception {
            return answer.call();
        }
    }

    @BeforeEach
    void startContainer(@TempDir Path storage) throws BundleException {
        container =
                ServiceLoader.load(FrameworkFactory.class)
                        .findFirst()
                        .orElseThrow()
                        .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, storage.toString()));
        container.start();
        panels = new PluginPanels(container.getBundleContext(), TIMEOUT_MS);
    }

    @AfterEach
    void stopContainer() throws Exception {
        container.stop();
        container.waitForStop(0);
    }

    private ServiceRegistration<?> register(String title, Callable<List<PanelPart>> answer) {
        return container
                .getBundleContext()
                .registerService(ConsolePanel.class, new Panel(title, answer), null);
    }

    private PluginPanel readOnly() {
        List<PluginPanel> read = panels.read();
        assertEquals(1, read.size());
        return read.getFirst();
    }

    @Test
    void listsRegisteredPanelsAndReportsFailures() {
        ServiceRegistration<?> broken =
                register(
                        "broken",
                        () -> {
                            throw new IllegalStateException("no <b>disk</b>");
                        });
        register("whole", () -> FINE);
        List<PluginPanel> read = panels.read();
        assertEquals(2, read.size());
        assertEquals(
                "java.lang.IllegalStateException: no <b>disk</b>",
                read.getFirst().problem().toString());
        assertEquals(container.getSymbolicName(), read.getFirst().plugin());
        assertEquals("whole", read.getLast().title());
        assertEquals(List.of(new Text("fine")), read.getLast().parts());

        broken.unregister();
        assertEquals("whole", readOnly().title());
    }

    @Test
    void truncatesOversizedPanels() {
        List<String> row = List.of("a", "");
        PanelPart table =
                new PanelPart.Table(
                        List.of("A", "B"), Collections.nCopies(ConsolePanel.ROWS_MAX, row));
        ServiceRegistration<?> rows = register("rows", () -> List.of(table, new Paragraph("end")));
        PluginPanel read = readOnly();
        assertTrue(read.isCut());
        assertEquals(
                List.of(
                        new Table(
                                List.of("A", "B"),
                                Collections.nCopies(ConsolePanel.ROWS_MAX - 1, row))),
                read.parts(),
                "the header counts, too");
        rows.unregister();

        Paragraph whole = new Paragraph("x".repeat(ConsolePanel.CHARACTERS_MAX));
        ServiceRegistration<?> characters = register("characters", () -> List.of(whole));
        assertFalse(readOnly().isCut());
        characters.unregister();
        register("characters", () -> List.of(whole, new Paragraph("y")));
        assertTrue(readOnly().isCut());
        assertEquals(List.of(new Text(whole.text())), readOnly().parts());
    }

    @Test
    void timesOutSlowPanelAndPollsItAgainOnlyAfterItReturns() throws Exception {
        PluginPanels shortTimeout = new PluginPanels(container.getBundleContext(), 10);
        Semaphore proceed = new Semaphore(0);
        BlockingQueue<Thread> callers = new LinkedBlockingQueue<>();
        register(
                "slow",
                () -> {
                    callers.add(Thread.currentThread());
                    proceed.acquire();
                    return FINE;
                });
        assertEquals(
                "no response within 10 ms", shortTimeout.read().getFirst().problem().toString());
        Thread first = callers.take();
        assertEquals(
                "no response within 10 ms", shortTimeout.read().getFirst().problem().toString());

        proceed.release();
        assertTrue(first.join(Duration.ofMinutes(1)));
        assertTrue(callers.isEmpty(), "polled once");
        proceed.release();
        PluginPanel _ = shortTimeout.read().getFirst();
        assertNotEquals(first, callers.take(), "polled again");
    }
}
