package io.waystation.internal.call;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.spi.text.Text;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.time.DayOfWeek;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

public final class CallCodecTest {
    public record Old(long count) {}

    public record WithFigure(long count, long added) {}

    public record WithOptionalFigure(long count, @Nullable Long added) {}

    public record WithList(long count, List<String> added) {}

    public record Everything(
            boolean flag,
            int small,
            double ratio,
            @Nullable Long absent,
            Text text,
            Set<DayOfWeek> days,
            SortedMap<Long, List<Old>> nested,
            Map<String, String> names) {}

    private static final Everything SAMPLE =
            new Everything(
                    true,
                    -1,
                    Double.POSITIVE_INFINITY,
                    null,
                    Text.of("CODE", "with {0}", "订单"),
                    Set.of(DayOfWeek.MONDAY),
                    new TreeMap<>(Map.of(Long.MAX_VALUE, List.of(new Old(7)))),
                    Map.of("a b\t", ""));

    @Test
    void keepsEveryKindOfComponent() {
        Everything read = CallCodec.decode(CallCodec.encode(SAMPLE), Everything.class);

        assertEquals(SAMPLE, read);
        assertEquals("CODE", read.text().code());
    }

    @Test
    void skipsTheComponentsOfALaterRelease() {
        assertEquals(
                new Old(1), CallCodec.decode(CallCodec.encode(new WithFigure(1, 2)), Old.class));
    }

    @Test
    void neverTakesAMissingComponentForZeroOrEmpty() {
        byte[] old = CallCodec.encode(new Old(1));

        assertThrows(IllegalArgumentException.class, () -> CallCodec.decode(old, WithFigure.class));
        assertThrows(IllegalArgumentException.class, () -> CallCodec.decode(old, WithList.class));
        assertEquals(
                new WithOptionalFigure(1, null), CallCodec.decode(old, WithOptionalFigure.class));
    }

    @Test
    @SuppressWarnings("NullAway")
    void refusesANullThatIsNotANumber() {
        byte[] bytes = CallCodec.encode(new WithList(1, null));

        assertThrows(IllegalArgumentException.class, () -> CallCodec.decode(bytes, WithList.class));
    }

    @Test
    void refusesEveryTruncation() {
        byte[] whole = CallCodec.encode(SAMPLE);
        for (int length = 0; length < whole.length; length++) {
            byte[] part = Arrays.copyOf(whole, length);
            assertThrows(
                    IllegalArgumentException.class, () -> CallCodec.decode(part, Everything.class));
        }
    }
}
