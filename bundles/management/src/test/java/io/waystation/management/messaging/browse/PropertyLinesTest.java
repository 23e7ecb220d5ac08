package io.waystation.management.messaging.browse;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

final class PropertyLinesTest {

    @Test
    void everyNameAndValueSurvives() {
        List<String> texts =
                List.of(
                        "",
                        " ",
                        " a ",
                        "a\nb = c",
                        "a\r\n",
                        "a=b",
                        "\"a\"",
                        "\"",
                        "a\\n",
                        "\ta",
                        "订单\u2028",
                        "\"a\" = \"b\n");
        for (String name : texts) {
            for (String value : texts) {
                Map<String, String> properties = Map.of(name, value, "other", "x");
                assertEquals(properties, PropertyLines.parse(PropertyLines.format(properties)));
            }
        }
    }

    @Test
    void plainTextNeedsNoQuotes() {
        assertEquals(
                "path = C:\\new = \"x\"", PropertyLines.format(Map.of("path", "C:\\new = \"x\"")));
        assertEquals(Map.of("a", "\"\\q\""), PropertyLines.parse("\n a=\"\\q\" "));
    }
}
