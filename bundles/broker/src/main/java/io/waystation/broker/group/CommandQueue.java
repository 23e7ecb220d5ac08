package io.waystation.broker.group;

import io.waystation.broker.group.Refusal.Reason;
import io.waystation.broker.group.site.SiteGate;
import io.waystation.spi.WaystationException;
import io.waystation.spi.WaystationException.Category;
import io.waystation.spi.env.SerialExecutor;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Queues commands for the group's executor, and refuses them if the queue is full or this replica
 * may not write. Thread-safe, except for {@link #run}.
 */
final class CommandQueue implements Posts {
    /** Limits the sends that are queued and not yet written. */
    private static final long WAITING_BYTES_MAX = 64L << 20;

    private final SerialExecutor executor;
    private final Participation participation;
    private final SiteGate site;
    private final BatchPipeline pipeline;
    private final AtomicLong waitingBytes = new AtomicLong();

    CommandQueue(
            SerialExecutor executor,
            Participation participation,
            SiteGate site,
            BatchPipeline pipeline) {
        this.executor = executor;
        this.participation = participation;
        this.site = site;
        this.pipeline = pipeline;
    }

    long waitingBytes() {
        return waitingBytes.get();
    }

    void send(SendCommand command, SendWriter sends) {
        long bytes = command.bytes();
        if (waitingBytes.addAndGet(bytes) > WAITING_BYTES_MAX) {
            waitingBytes.addAndGet(-bytes);
            command.refused(busy());
            return;
        }
        boolean isTaken =
                executor.execute(
                        () -> {
                            waitingBytes.addAndGet(-bytes);
                            run(() -> sends.send(command), command::refused);
                        });
        if (!isTaken) {
            waitingBytes.addAndGet(-bytes);
            command.refused(busy());
        }
    }

    @Override
    public void post(Runnable body, Consumer<Refusal> refused) {
        if (!executor.execute(() -> run(body, refused))) {
            refused.accept(busy());
        }
    }

    /** Runs a command now. Call it on the executor. */
    void run(Runnable body, Consumer<Refusal> refused) {
        participation.look();
        if (!participation.takesCommands()) {
            refused.accept(participation.notMaster());
            return;
        }
        if (site.isStandby()) {
            refused.accept(new Refusal(Reason.NOT_MASTER, site.refusal()));
            return;
        }
        try {
            body.run();
        } catch (WaystationException e) {
            refused.accept(new Refusal(Reason.NOT_MASTER, String.valueOf(e.getMessage())));
            if (e.category() == Category.FATAL) {
                participation.fail(e);
            }
        } catch (RuntimeException e) {
            Refusal refusal =
                    new Refusal(Reason.INVALID, "the broker failed to execute the request: " + e);
            refused.accept(refusal);
            pipeline.abandon(refusal);
            throw e;
        }
    }

    private static Refusal busy() {
        return new Refusal(Reason.BUSY, "the broker is overloaded: retry later");
    }
}
