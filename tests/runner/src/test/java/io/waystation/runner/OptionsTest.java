package io.waystation.runner;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Map;

final class OptionsTest {

    @Test
    void takesPropertiesFromItsOwnArgumentsAndFromMaven() {
        assertEquals(Map.of(), Options.parse("--maven={}").properties());
        assertEquals(
                Map.of("kills", "true", "seeds", "3,7", "scenario", "stop n1, send 5"),
                Options.parse("-Dkills", "--maven={scenario=stop n1, send 5, seeds=3,7}")
                        .properties());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cores",
                "--cores many",
                "--agian",
                "--again --failed",
                "--since",
                "--since --report"
            })
    void refusesBadUsage(String arguments) {
        assertThrows(RunnerException.class, () -> Options.parse(arguments.split(" ")));
    }
}
