package io.waystation.benchmark;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A reading of the CPU time that the hypervisor has withheld from this machine. Two measurements
 * are comparable only if they lost a similar share.
 */
public record StealTime(long stolenTicks, long totalTicks) {
    /** The fields of {@code /proc/stat} up to the steal time. Later ones are included in these. */
    private static final int FIELDS = 8;

    public static StealTime now() {
        try {
            String allCores = Files.readAllLines(Path.of("/proc/stat")).getFirst();
            long[] ticks =
                    Stream.of(allCores.split(" +", -1))
                            .skip(1)
                            .limit(FIELDS)
                            .mapToLong(Long::parseLong)
                            .toArray();
            return new StealTime(ticks[FIELDS - 1], LongStream.of(ticks).sum());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public double percentSince(StealTime before) {
        return 100.0 * (stolenTicks - before.stolenTicks) / (totalTicks - before.totalTicks);
    }
}
