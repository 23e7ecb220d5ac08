package io.waystation.gateway.queue;

import io.waystation.gateway.queue.Departure.Presence;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * Submits the steps of several {@link SendLine}s to the master, in the order in which they were
 * added. A line has one request in flight, and the sends that arrive meanwhile form a batch. If the
 * master refuses that, they are repeated in batches that grow again from one send, so that only a
 * single send is ever refused for good. Only a line whose request is blocked is passed by the
 * others.
 */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class Sequencer {
    private static final int BATCH_BYTES_MAX = 256 << 10;

    /** More than fit into a batch. */
    private static final int BATCH_SENDS_MAX = 1 << 16;

    private final Calls calls;
    private final Parking parking;

    /** The lines that have steps and are not blocked, by their first step. */
    private final NavigableSet<SendLine> ready =
            new TreeSet<>(Comparator.comparingLong(line -> line.position));

    /** The lines that await a response, with the first step of its request. */
    private final Map<SendLine, Step> busy = new HashMap<>();

    private final Set<Send> unconfirmed = new HashSet<>();

    /** The send whose body is being uploaded. Nothing follows it before it is submitted. */
    private @Nullable Send uploading;

    /** Doubles with each stored request. One request for each send could outlast a node's stop. */
    private int batchSendsMax = BATCH_SENDS_MAX;

    private long lastNumber;
    private boolean isDispatching;

    Sequencer(Calls calls) {
        this.calls = calls;
        parking = calls.parking;
    }

    CompletableFuture<Void> add(Send send) {
        calls.departure.begin();
        unconfirmed.add(send);
        parking.admit(send);
        append(send);
        return send.stored;
    }

    <T> CompletableFuture<T> add(DeferredCall<T> call) {
        calls.departure.begin();
        call.line.countWaiting(call, 1);
        append(call);
        if (!call.hasStarted()) {
            parking.admit(call);
        }
        return call.result;
    }

    boolean hasBlockedSend() {
        return busy.entrySet().stream()
                .anyMatch(entry -> entry.getKey().isBlocked && entry.getValue() instanceof Send);
    }

    /** Completes when the sends that have been added so far are stored or refused. */
    CompletableFuture<Void> whenSendsEnd() {
        return CompletableFuture.allOf(
                        unconfirmed.stream()
                                .map(send -> send.stored)
                                .toArray(CompletableFuture<?>[]::new))
                .exceptionally(_ -> null);
    }

    /** Returns how many sends would be lost unnoticed if the link ended now. */
    long countUnheard() {
        return unconfirmed.stream().filter(Send::mustWait).count();
    }

    /**
     * Blocks the lines whose requests are still unanswered when a later request has been answered.
     * The master responds in order, unless a rate limit delays a send.
     */
    void blockIfPassedBy(HomeLink link, CompletableFuture<?> later) {
        Map<SendLine, Step> earlier = new HashMap<>(busy);
        earlier.values()
                .removeIf(step ->
                        step instanceof Send send
                                && (send == uploading || send.attemptLink != link));
        later.thenRun(() ->
                earlier.forEach((line, step) -> {
                    if (busy.get(line) == step) {
                        block(line);
                    }
                }));
    }

    private void append(Step step) {
        step.number = ++lastNumber;
        putBack(step);
        dispatch();
    }

    private void dispatch() {
        if (isDispatching) {
            return;
        }
        isDispatching = true;
        try {
            while (uploading == null && !ready.isEmpty() && !busy.containsKey(ready.first())) {
                switch (takeFirst()) {
                    case DeferredCall<?> call -> start(call);
                    case Send send -> start(send);
                }
            }
        } finally {
            isDispatching = false;
        }
    }

    private void start(DeferredCall<?> call) {
        call.line.countWaiting(call, -1);
        call.start();
        parking.release(call);
        if (call.line.isStrict && !call.isAcknowledgement && !call.result.isDone()) {
            busy.put(call.line, call);
            call.result.whenComplete((_, _) -> resume(List.of(call)));
        }
        calls.departure.end();
    }

    private void start(Send first) {
        List<Send> sends = takeBatch(first);
        CompletableFuture<?> outcome = sends.size() == 1 ? store(first) : storeBatch(sends);
        outcome.whenComplete((_, thrown) -> {
            if (thrown == null) {
                batchSendsMax = Math.min(2 * batchSendsMax, BATCH_SENDS_MAX);
            }
            if (thrown != null && sends.size() > 1) {
                batchSendsMax = 1;
                sends.forEach(this::repeat);
            } else {
                sends.forEach(send -> finish(send, thrown));
            }
            resume(sends);
        });
    }

    /** Takes the sends that directly follow one, and leaves the acknowledgements between them. */
    private List<Send> takeBatch(Send first) {
        List<Send> sends = new ArrayList<>(List.of(first));
        List<Step> passed = new ArrayList<>();
        busy.put(first.line, first);
        long bytes = first.bytes;
        while (first.canJoinBatch() && sends.size() < batchSendsMax && !ready.isEmpty()) {
            Step next = ready.first().steps.element();
            if (next instanceof DeferredCall<?> call && call.isAcknowledgement) {
                passed.add(takeFirst());
            } else if (next instanceof Send send
                    && send.canJoinBatch()
                    && busy.getOrDefault(send.line, first) == first
                    && bytes + send.bytes <= BATCH_BYTES_MAX) {
                takeFirst();
                busy.put(send.line, first);
                sends.add(send);
                bytes += send.bytes;
            } else {
                break;
            }
        }
        passed.forEach(this::putBack);
        return sends;
    }

    private CompletableFuture<?> storeBatch(List<Send> sends) {
        HomeLink link = sends.getFirst().link();
        List<byte[]> envelopes = new ArrayList<>(sends.size());
        for (Send send : sends) {
            envelopes.addAll(send.envelopes);
            send.attemptLink = link;
        }
        JmsFields request = sends.getFirst().line.newRequest.get();
        if (calls.departure.hasReached(Presence.LEAVING)
                && sends.stream().allMatch(Send::mustWait)) {
            request.with(JmsField.MAY_EXCEED, true)
                    .with(JmsField.UNLIMITED, calls.cannotKeepSends() ? true : null);
        }
        return link.call(
                JmsOperation.SEND,
                request.with(JmsField.MESSAGES, envelopes).with(JmsField.BATCH, true));
    }

    private void repeat(Send send) {
        send.attemptLink = null;
        putBack(send);
    }

    private CompletableFuture<?> store(Send send) {
        uploading = send;
        return calls.blocked.repeat(
                waitedMs -> {
                    send.line.requireRunning();
                    HomeLink link = send.link();
                    send.attemptLink = link;
                    return send.upload(link).thenCompose(_ -> submit(send, link, waitedMs));
                },
                thrown -> blockIfFull(send, thrown));
    }

    private CompletableFuture<JmsFields> submit(Send send, HomeLink link, long waitedMs) {
        parking.noteUploaded(send);
        CompletableFuture<JmsFields> response =
                link.call(JmsOperation.SEND, send.newRequest(waitedMs));
        endUpload(send);
        return response;
    }

    /** Returns whether a refused send waits and is repeated. */
    private boolean blockIfFull(Send send, Throwable thrown) {
        send.attemptLink = null;
        boolean waits = send.waitsAfter(thrown);
        if (waits) {
            block(send.line);
            endUpload(send);
        }
        return waits;
    }

    private void endUpload(Send send) {
        if (uploading == send) {
            uploading = null;
            dispatch();
        }
    }

    private void block(SendLine line) {
        line.isBlocked = true;
        enlist(line);
        parking.park(line);
        dispatch();
    }

    private void finish(Send send, @Nullable Throwable thrown) {
        // A send with a known token succeeds without taking its uploads.
        if (thrown != null || send.token != null) {
            send.uploads.discard();
        }
        if (uploading == send) {
            uploading = null;
        }
        unconfirmed.remove(send);
        parking.release(send);
        if (thrown == null) {
            send.stored.complete(null);
        } else {
            send.line.noteFailure();
            send.stored.completeExceptionally(thrown);
        }
        calls.departure.end();
    }

    private void resume(List<? extends Step> answered) {
        for (Step step : answered) {
            if (busy.remove(step.line) != null) {
                step.line.isBlocked = false;
                enlist(step.line);
            }
        }
        dispatch();
    }

    private Step takeFirst() {
        SendLine line = ready.first();
        Step step = line.steps.remove();
        enlist(line);
        return step;
    }

    private void putBack(Step step) {
        step.line.steps.add(step);
        enlist(step.line);
    }

    /** Puts a line in its place among the ready ones, or removes it from them. */
    private void enlist(SendLine line) {
        ready.remove(line);
        if (!line.isBlocked && !line.steps.isEmpty()) {
            line.position = line.steps.element().number;
            ready.add(line);
        }
    }
}
