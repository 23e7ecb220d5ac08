package io.waystation.system.drill;

import io.waystation.system.client.ClientFailure;
import io.waystation.system.client.Outgoing;
import io.waystation.system.client.Producer;
import io.waystation.system.client.Sent;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/**
 * A set of producers that generate test load. They send continuously while the server is up, never
 * resend a message, and record each result in a {@link Ledger}.
 */
final class Load {
    private static final int IN_FLIGHT_MAX = 64;
    private static final int BATCH = 16;

    private final String topic;
    private final Ledger ledger;
    private final UpGate gate;
    private final Set<String> ordered = ConcurrentHashMap.newKeySet();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<?>> running = new ArrayList<>();

    Load(String topic, Ledger ledger, UpGate gate) {
        this.topic = topic;
        this.ledger = ledger;
        this.gate = gate;
    }

    /** Starts a producer that sends single messages synchronously. */
    void sendOneByOne(String name, Producer producer) {
        ordered.add(name);
        run(() -> {
            for (long i = 0; gate.awaitUp(); i++) {
                Outgoing message = message(name, i);
                try {
                    record(name, i, producer.send(message));
                } catch (ClientFailure unknown) {
                    noteFailure(unknown);
                    UpGate.backOff();
                }
            }
        });
    }

    /** Starts a producer that sends batches synchronously. */
    void sendBatches(String name, Producer producer) {
        ordered.add(name);
        run(() -> {
            for (long first = 0; gate.awaitUp(); first += BATCH) {
                long from = first;
                List<Outgoing> batch =
                        IntStream.range(0, BATCH).mapToObj(i -> message(name, from + i)).toList();
                try {
                    recordBatch(name, from, producer.sendBatch(batch));
                } catch (ClientFailure unknown) {
                    noteFailure(unknown);
                    UpGate.backOff();
                }
            }
        });
    }

    /** Starts a producer that keeps many messages in flight. */
    void sendAsynchronously(String name, Producer producer) {
        run(() -> {
            Semaphore inFlight = new Semaphore(IN_FLIGHT_MAX);
            AtomicBoolean hasFailed = new AtomicBoolean();
            for (long i = 0; gate.awaitUp(); i++) {
                long sequence = i;
                inFlight.acquireUninterruptibly();
                if (hasFailed.getAndSet(false)) {
                    UpGate.backOff();
                }
                try {
                    var _ =
                            producer.sendAsync(message(name, i))
                                    .whenComplete((sent, failure) -> {
                                        if (failure == null) {
                                            record(name, sequence, sent);
                                        } else {
                                            noteFailure(failure);
                                            hasFailed.set(true);
                                        }
                                        inFlight.release();
                                    });
                } catch (ClientFailure unknown) {
                    noteFailure(unknown);
                    inFlight.release();
                    UpGate.backOff();
                }
            }
            inFlight.acquireUninterruptibly(IN_FLIGHT_MAX);
        });
    }

    /** Returns the names of the synchronous producers, whose messages must be stored in order. */
    Set<String> ordered() {
        return Set.copyOf(ordered);
    }

    /** Stops the producers and waits for their outstanding responses. */
    void stop() {
        gate.end();
        try {
            for (Future<?> producer : running) {
                producer.get();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException("a producer of the load has failed", e);
        } finally {
            threads.shutdownNow();
        }
    }

    private void run(Runnable producer) {
        running.add(threads.submit(producer));
    }

    private Outgoing message(String producer, long sequence) {
        String key = Payload.key(producer, sequence);
        ledger.sending(key);
        return Outgoing.of(topic, Payload.body(key)).keyed(key);
    }

    private void noteFailure(Throwable failure) {
        if (failure instanceof ClientFailure known) {
            ledger.failed(known);
        }
    }

    private void record(String producer, long sequence, Sent sent) {
        if (sent.ok()) {
            ledger.acknowledged(
                    new Acknowledged(
                            producer, sequence, sent.msgId(), sent.queue(), sent.offset()));
        }
    }

    private void recordBatch(String producer, long first, Sent sent) {
        List<String> ids = List.of(sent.msgId().split(",", -1));
        if (!sent.ok()) {
            return;
        }
        for (int i = 0; i < ids.size(); i++) {
            ledger.acknowledged(
                    new Acknowledged(
                            producer, first + i, ids.get(i), sent.queue(), sent.offset() + i));
        }
    }
}
