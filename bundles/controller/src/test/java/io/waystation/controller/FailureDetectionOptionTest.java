package io.waystation.controller;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.controller.options.ConfigurationCatalogue;
import io.waystation.spi.WaystationException;

import org.junit.jupiter.api.Test;

import java.util.List;

/** Tests which values of the failure detection time the configuration accepts, and when. */
class FailureDetectionOptionTest {
    private static final String KEY = Configuration.FAILURE_DETECTION;

    @Test
    void acceptsHalfASecondToTenSeconds() {
        assertEquals("10000", ConfigurationCatalogue.normalize(KEY, "10s"));
        ConfigurationCatalogue.check(KEY, "10000", ControllerState.EMPTY);
        for (String invalid : List.of("499", "10001", "3s", "soon", "")) {
            assertThrows(
                    WaystationException.class,
                    () -> ConfigurationCatalogue.check(KEY, invalid, ControllerState.EMPTY));
        }
    }
}
