package io.waystation.console;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ShownTextTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    10             | 0
                    10             | 1
                    0.5            | 0
                    1.0            | 0
                    1,000          | 1
                    11,000         | 1,000
                    2,100          | 100
                    -1             | 1
                    Lag: -1        | 1
                    13/3           | 3/3
                    12 s           | 2 s
                    Matches: 25    | Matches: 2
                    Resent: 1.5    | Resent: 1.
                    Node n10       | n1
                    127.0.0.10     | 127.0.0.1
                    """)
    void aPartOfANumberDoesNotMatch(String text, String expected) {
        assertFalse(ShownText.contains(text, expected));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    0                    | 0
                    10 of 0              | 0
                    Matches: 2. Done     | Matches: 2
                    Resent: 1,000.       | Resent: 1,000.
                    n2, n3               | n2
                    order-7              | 7
                    1-7 of 9             | 7 of 9
                    127.0.0.1:9876       | 127.0.0.1
                    Messages (3)         | (3)
                    Unreachable          | reach
                    """)
    void wholeNumbersAndOtherTextMatch(String text, String expected) {
        assertTrue(ShownText.contains(text, expected));
    }
}
