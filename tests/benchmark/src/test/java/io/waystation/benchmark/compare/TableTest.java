package io.waystation.benchmark.compare;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.waystation.benchmark.load.Mode;
import io.waystation.benchmark.load.Outcome;

import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

import java.util.List;

final class TableTest {
    private static final Row ROW = new Row(Row.Pairing.ARTEMIS, Client.AMQP, Mode.SYNC_1, 100, 1.3);

    private static Turn turn(int messages, int failed) {
        return ReportTest.turn(new Outcome(messages, failed, 1, new Histogram(Outcome.DIGITS)));
    }

    private static Round round(int ours, int theirs) {
        return new Round(turn(ours, 0), turn(theirs, 0));
    }

    @Test
    void everyRowHasItsOwnNameAndTwoSidesThatCanRunIt() {
        List<Row> rows = Row.all();
        assertEquals(rows.size(), rows.stream().map(Row::name).distinct().count());
        for (Row row : rows) {
            assertEquals(row.client(), row.options(row.servers().ours()).client);
            assertEquals(row.bodyBytes(), row.options(row.servers().theirs()).bodyBytes);
        }
    }

    @Test
    void judgesTheMedianRatio() {
        assertEquals(
                "| artemis/amqp/sync_1/100 | 1.20 (1.10 to 2.00) | 2,000 | 1,000 | 1.3 | missed |",
                Table.markdown(
                        ROW,
                        List.of(round(2_000, 1_000), round(1_100, 1_000), round(2_400, 2_000))));
    }

    @Test
    void aFailedSendFailsTheRow() {
        List<Round> rounds = List.of(new Round(turn(2_000, 0), turn(1_000, 1)));
        assertThrows(IllegalStateException.class, () -> Table.markdown(ROW, rounds));
    }
}
