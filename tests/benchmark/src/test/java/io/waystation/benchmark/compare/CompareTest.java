package io.waystation.benchmark.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

final class CompareTest {
    private static Compare parse(String line) {
        return Compare.parse(List.of(line.split(" +", -1)));
    }

    @Test
    void aSideOverridesTheCommonOptions() {
        List<SideOptions> sides =
                parse(
                                "--client jms --modes listeners --listeners 7"
                                        + " -J-XX:MaxInlineLevel=15 --side waystation --tls -Da=b"
                                        + " -J-Dc=d --listeners 5000 --side=artemis")
                        .sides;
        assertEquals(
                List.of("WAYSTATION 5000 true", "ARTEMIS 7 false"),
                sides.stream()
                        .map(side ->
                                side.layout.product()
                                        + " "
                                        + side.listeners
                                        + " "
                                        + side.layout.isSecured())
                        .toList());
    }

    @ParameterizedTest
    @CsvSource({
        "--side waystation, --side twice",
        "--rounds 0 --side waystation --side rocketmq, --rounds must be",
        "--ronds 3 --side waystation --side rocketmq, --ronds",
        "--groups 3 --side waystation --side rocketmq, are for waystation",
        "--side waystation --side artemis, cannot run on",
        "--client jms --tls --side waystation --side artemis, option of artemis",
        "--modes dups_ok --side waystation --side rocketmq, has no mode DUPS_OK",
        "--listeners 5 --side waystation --side rocketmq, is for mode LISTENERS",
        "--side waystation --tree missing --side rocketmq, has no bin/waystation",
        "--profile cpu --side waystation --side rocketmq, for one side"
    })
    void refusesWhatItCouldNotMeasure(String line, String reason) {
        String message = assertThrows(RuntimeException.class, () -> parse(line)).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
