package io.waystation.gateway.queue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The bodies of one send that go to the master in chunks. They belong to one link there. */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class Uploads {
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Calls calls;
    private final List<Long> numbers = new ArrayList<>(0);

    /** Empty once the bodies have left the node's memory. */
    private final List<Upload> bodies = new ArrayList<>(0);

    private CompletableFuture<Void> written = DONE;
    private @Nullable HomeLink link;
    private long bytes;

    // The next chunk.
    private int index;
    private int offset;

    @SuppressWarnings("ArrayRecordComponent")
    private record Upload(long number, JmsAddress destination, byte[] body) {}

    Uploads(Calls calls) {
        this.calls = calls;
    }

    /** Adds a body, unless it is the one that was added last, and returns its number. */
    long add(byte[] body, JmsAddress destination) {
        boolean isRepeated = !bodies.isEmpty() && bodies.getLast().body == body;
        if (!isRepeated || !calls.mayShareUploads()) {
            numbers.add(calls.nextNumber());
            bodies.add(new Upload(numbers.getLast(), destination, body));
        }
        bytes += isRepeated ? 0 : body.length;
        return numbers.getLast();
    }

    boolean isEmpty() {
        return numbers.isEmpty();
    }

    int size() {
        return numbers.size();
    }

    long bytes() {
        return bytes;
    }

    long memoryBytes() {
        return bodies.isEmpty() ? 0 : bytes;
    }

    /**
     * Writes the chunks that a link does not have yet. After a refusal, it can be repeated.
     *
     * @param frees whether the bodies then leave the memory, so that no other link can get them
     */
    CompletableFuture<Void> writeTo(HomeLink target, boolean frees) {
        if (!written.isDone()) {
            return written.thenCompose(_ -> writeTo(target, frees));
        } else if (bodies.isEmpty()) {
            return DONE;
        }
        if (target != link) {
            discardAtMaster();
            link = target;
            index = 0;
            offset = 0;
        }
        CompletableFuture<Void> result = new CompletableFuture<>();
        written = result;
        writeNext(target, frees, result);
        return result;
    }

    /** Makes the master forget the bodies, unless a send has taken them. */
    void discard() {
        bodies.clear();
        discardAtMaster();
    }

    private void discardAtMaster() {
        if (link != null) {
            for (long number : numbers) {
                link.call(JmsOperation.WRITE_CHUNK, new JmsFields().with(JmsField.UPLOAD, number));
            }
        }
    }

    private void writeNext(HomeLink target, boolean frees, CompletableFuture<Void> result) {
        if (index >= bodies.size()) {
            if (frees) {
                bodies.clear();
            }
            result.complete(null);
            return;
        }
        Upload upload = bodies.get(index);
        int end = Math.min(upload.body.length, offset + JmsProtocol.CHUNK_BYTES_MAX);
        JmsFields chunk =
                new JmsFields()
                        .with(JmsField.UPLOAD, upload.number)
                        .with(JmsField.DESTINATION, upload.destination)
                        .with(JmsField.BODY, Arrays.copyOfRange(upload.body, offset, end));
        target.call(JmsOperation.WRITE_CHUNK, chunk)
                .whenComplete((_, thrown) -> {
                    if (thrown == null) {
                        offset = end % upload.body.length;
                        index += offset == 0 ? 1 : 0;
                        writeNext(target, frees, result);
                    } else {
                        result.completeExceptionally(thrown);
                    }
                });
    }
}
