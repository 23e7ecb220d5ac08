package io.waystation.management.monitoring.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsFigures;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

final class JmsSamplesTest {
    @Test
    void theChartsOmitTheQueuesOfBridges() {
        List<JmsFields> queues =
                Stream.of("ORDERS", "waystation.all.state", "waystation.old.jobs")
                        .map(name ->
                                JmsFigures.NONE
                                        .toFields()
                                        .with(JmsField.DESTINATION, JmsAddress.queue(name)))
                        .toList();
        JmsSamples samples = new JmsSamples(InstantSource.fixed(Instant.EPOCH));
        samples.poll(() -> true, _ -> JmsFigures.NONE.toFields().with(JmsField.ITEMS, queues));

        Map<Series, Double> values = new HashMap<>();
        samples.addCharted(values);
        assertEquals(
                List.of("queue ORDERS"),
                values.keySet().stream().map(Series::of).distinct().toList());
    }
}
