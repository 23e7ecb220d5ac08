package io.waystation.launcher.cli.admin;

import io.waystation.client.Consumer;
import io.waystation.client.ConsumerOptions;
import io.waystation.client.PullResult;
import io.waystation.client.Puller;
import io.waystation.client.ReceivedMessage;
import io.waystation.client.StartFrom;
import io.waystation.client.Waystation;
import io.waystation.launcher.cli.ClusterCommand;
import io.waystation.launcher.cli.MessageText;
import io.waystation.launcher.text.Terminal;
import io.waystation.wire.body.MessageQueue;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

@Command(
        name = "receive",
        description = {
            "Prints messages of a topic.",
            "With --group it consumes them; otherwise no offset is committed. Exits with 0 even if"
                    + " there are none."
        })
public final class ReceiveCommand extends ClusterCommand {

    /** A group in whose name queues are read; it commits nothing. */
    private static final String LOOKER = "waystation-receive";

    private static final int PULL_MAX = 64;
    private static final long ROUND_MS = 400;

    /** How long the end waits for a message that is not to be printed any more. */
    private static final int CLOSE_MS = 200;

    @Parameters(paramLabel = "TOPIC", description = "Topic to read.")
    private String topic = "";

    @Option(
            names = "--group",
            paramLabel = "GROUP",
            description = "Consumes as a member of this group.")
    private @Nullable String group;

    @Option(
            names = "--tags",
            paramLabel = "TAGS",
            defaultValue = "*",
            description = "Tag filter such as 'A || B' (${DEFAULT-VALUE}).")
    private String tags = "";

    @Option(
            names = "--from",
            paramLabel = "earliest|latest",
            defaultValue = "earliest",
            description =
                    "Start position, unless the group has committed offsets (${DEFAULT-VALUE}).")
    private Start from = Start.earliest;

    @Option(
            names = "--count",
            paramLabel = "NUMBER",
            defaultValue = "10",
            description = "Maximum number of messages (${DEFAULT-VALUE}).")
    private int count;

    @Option(
            names = "--wait",
            paramLabel = "SECONDS",
            defaultValue = "0",
            description = "How long to wait for new messages (${DEFAULT-VALUE}).")
    private int waitSeconds;

    /** In lower case, as it is typed. */
    private enum Start {
        earliest,
        latest
    }

    private int printed;

    @Override
    public void run(Waystation client) throws InterruptedException {
        if (count < 1) {
            throw new IllegalArgumentException("--count must be positive: " + count);
        }
        if (group == null) {
            look(client.puller(LOOKER));
        } else {
            consume(client, ConsumerOptions.group(group));
        }
    }

    private void look(Puller puller) {
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(waitSeconds);
        Map<MessageQueue, Long> next = new LinkedHashMap<>();
        for (MessageQueue queue : puller.queues(topic)) {
            boolean first = from == Start.earliest;
            next.put(queue, first ? puller.minOffset(queue) : puller.maxOffset(queue));
        }
        long leftMs = 0;
        do {
            int before = printed;
            long waitMs = leftMs / Math.max(1, next.size());
            next.replaceAll((queue, offset) -> look(puller, queue, offset, waitMs));
            leftMs = Math.max(0, TimeUnit.NANOSECONDS.toMillis(endNs - System.nanoTime()));
            // What arrives in one queue should not wait for another.
            leftMs = printed > before ? 0 : Math.min(leftMs, ROUND_MS);
        } while (printed < count && System.nanoTime() - endNs < 0);
    }

    /** Prints what is in a queue now, and returns where to go on. */
    private long look(Puller puller, MessageQueue queue, long from, long waitMs) {
        long offset = from;
        PullResult result;
        do {
            if (printed >= count) {
                return offset;
            }
            result = puller.pull(queue, offset, tags, Math.min(PULL_MAX, count), waitMs);
            result.messages().stream().limit(count - printed).forEach(this::print);
            offset = result.nextOffset();
        } while (offset < result.maxOffset());
        return offset;
    }

    private void consume(Waystation client, ConsumerOptions options) throws InterruptedException {
        CountDownLatch wanted = new CountDownLatch(count);
        options.subscribe(topic, tags)
                .startFrom(from == Start.earliest ? StartFrom.earliest() : StartFrom.latest())
                .closeTimeoutMs(CLOSE_MS)
                .threads(1);
        Consumer consumer =
                client.consumer(
                        options,
                        message -> {
                            if (wanted.getCount() == 0) {
                                // Not printed, so not consumed: it is left to the next member.
                                new CountDownLatch(1).await();
                            }
                            print(message);
                            wanted.countDown();
                        });
        wanted.await(Math.max(1, waitSeconds), TimeUnit.SECONDS);
        consumer.close();
    }

    private synchronized void print(ReceivedMessage message) {
        printed++;
        if (json()) {
            out().println(MessageText.json(message));
        } else if (isPiped()) {
            System.out.writeBytes(message.body());
            System.out.println();
        } else {
            out().println(Terminal.oneLine(message.text()));
        }
        out().flush();
    }
}
