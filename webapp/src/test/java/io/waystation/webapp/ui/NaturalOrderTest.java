package io.waystation.webapp.ui;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;

final class NaturalOrderTest {
    @Test
    void ordersNumbersByValueAndLettersIgnoringCase() {
        List<String> sorted =
                List.of("", "0.0.9", "0.0.10", "9 %", "100 %", "n", "n2", "N3", "n10", "主题");
        assertEquals(sorted, sorted.reversed().stream().sorted(NaturalOrder::compare).toList());
    }
}
