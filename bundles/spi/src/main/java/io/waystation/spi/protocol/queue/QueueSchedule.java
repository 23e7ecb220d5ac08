package io.waystation.spi.protocol.queue;

import org.osgi.annotation.versioning.ProviderType;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The delayed messages that are not yet due, as far as the connection's user may both send and
 * receive them. Times are milliseconds since 1970, and ranges include both ends. A cancellation is
 * permanent. If a failover interrupts it, its result may omit messages that it has cancelled.
 */
@ProviderType
public interface QueueSchedule {
    /**
     * A scheduled message.
     *
     * @param message lacks its body if that exceeds {@link QueueMessage#BODY_BYTES_MAX}
     */
    record Job(String id, QueueMessage message) {}

    /**
     * Jobs in the order of their due times, which may be none even before the end.
     *
     * @param next the cursor of the next page; empty at the end
     */
    record Page(List<Job> jobs, List<Long> next) {}

    /** Reads the jobs that are due in a range, from a page's cursor or, if empty, the start. */
    CompletionStage<Page> list(long fromMs, long toMs, List<Long> cursor);

    /** Cancels a job. Completes with false if it is unknown or already due. */
    CompletionStage<Boolean> cancel(String jobId);

    /** Cancels the jobs that are due in a range, and completes with their number. It is audited. */
    CompletionStage<Long> cancelAll(long fromMs, long toMs);
}
