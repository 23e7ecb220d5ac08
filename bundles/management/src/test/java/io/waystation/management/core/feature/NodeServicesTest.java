package io.waystation.management.core.feature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

final class NodeServicesTest {
    private final NodeServices node = new NodeServices();
    private final List<String> events = new ArrayList<>();

    record Greeting(String user, Duty duty) {}

    private record Started(Consumer<NodeServices> wiring) implements ManagementFeature {
        @Override
        public List<Class<?>> endpoints() {
            return List.of();
        }

        @Override
        public void start(NodeServices node) {
            wiring.accept(node);
        }
    }

    private ManagementFeature recording(String name) {
        return new Started(services -> {
            events.add("add " + name);
            services.onStarted(() -> events.add("start " + name));
            services.onStop(() -> events.add("stop " + name));
        });
    }

    @Test
    void startsAfterAllAreAddedAndStopsInReverse() {
        node.start(List.of(recording("a"), recording("b")));
        node.close();
        assertEquals(List.of("add a", "add b", "start a", "start b", "stop b", "stop a"), events);
    }

    @Test
    void aFailedStartStopsTheEarlierFeatures() {
        ManagementFeature failing = new Started(services -> services.get(Duty.class));
        assertThrows(
                IllegalStateException.class,
                () -> node.start(List.of(recording("a"), failing, recording("b"))));
        assertEquals(List.of("add a", "stop a"), events);
    }

    @Test
    void aFailingTaskDoesNotAffectTheOthers() {
        Runnable failing =
                () -> {
                    throw new IllegalStateException("expected");
                };
        node.onPoll(failing);
        node.onPoll(() -> events.add("poll"));
        node.onStop(() -> events.add("stop"));
        node.onStop(failing);
        node.poll();
        node.close();
        assertEquals(List.of("poll", "stop"), events);
    }

    @Test
    void usersShareOnlyTheServicesOfTheNode() {
        Duty duty = node.add(Duty.class, () -> true);
        node.start(List.of(ManagementFeature.of(Greeting.class)));
        assertEquals(new Greeting("a", duty), new UserServices(node, "a").get(Greeting.class));
        assertEquals(new Greeting("b", duty), new UserServices(node, "b").get(Greeting.class));
    }
}
