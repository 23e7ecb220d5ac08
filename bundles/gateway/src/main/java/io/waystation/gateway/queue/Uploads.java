package io.waystation.gateway.queue;

import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.JmsProtocol;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The bodies of one send that go to the master in chunks, and then leave the node's memory. */
@SuppressWarnings({"FutureReturnValueIgnored", "ReferenceEquality"})
final class Uploads {
    /** An uploaded body counts as this fraction of itself, which bounds what waits on the disk. */
    private static final int UPLOADED_DIVISOR = 256;

    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Calls calls;
    private final List<Long> numbers = new ArrayList<>(0);
    private final List<Upload> unwritten = new ArrayList<>(0);
    private CompletableFuture<Void> written = DONE;
    private long bytes;
    private int offset;

    @SuppressWarnings("ArrayRecordComponent")
    private record Upload(long number, JmsAddress destination, byte[] body) {}

    Uploads(Calls calls) {
        this.calls = calls;
    }

    /** Adds a body, unless it is the one that was added last, and returns its number. */
    long add(byte[] body, JmsAddress destination) {
        boolean isRepeated = !unwritten.isEmpty() && unwritten.getLast().body == body;
        if (!isRepeated || !calls.mayShareUploads()) {
            numbers.add(calls.nextNumber());
            unwritten.add(new Upload(numbers.getLast(), destination, body));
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

    long memoryBytes() {
        return unwritten.isEmpty() ? bytes / UPLOADED_DIVISOR : bytes;
    }

    /** Writes the chunks that the master does not have yet. After a refusal, it can be repeated. */
    CompletableFuture<Void> write() {
        if (written.isDone() && !unwritten.isEmpty()) {
            written = new CompletableFuture<>();
            writeNext(written);
        }
        return written;
    }

    /** Makes the master forget the bodies, unless a send has taken them. */
    void discard() {
        unwritten.clear();
        numbers.forEach(number ->
                calls.link.call(
                        JmsOperation.WRITE_CHUNK, new JmsFields().with(JmsField.UPLOAD, number)));
    }

    private void writeNext(CompletableFuture<Void> result) {
        if (unwritten.isEmpty()) {
            result.complete(null);
            return;
        }
        Upload upload = unwritten.getFirst();
        int end = Math.min(upload.body.length, offset + JmsProtocol.CHUNK_BYTES_MAX);
        JmsFields chunk =
                new JmsFields()
                        .with(JmsField.UPLOAD, upload.number)
                        .with(JmsField.DESTINATION, upload.destination)
                        .with(JmsField.BODY, Arrays.copyOfRange(upload.body, offset, end));
        calls.link
                .call(JmsOperation.WRITE_CHUNK, chunk)
                .whenComplete((_, thrown) -> {
                    if (thrown != null) {
                        result.completeExceptionally(thrown);
                        return;
                    }
                    offset = end % upload.body.length;
                    if (offset == 0) {
                        unwritten.remove(upload);
                    }
                    writeNext(result);
                });
    }
}
