package io.waystation.gateway.queue;

import io.waystation.gateway.queue.Departure.Presence;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueBody;
import io.waystation.spi.protocol.queue.QueueConnection;
import io.waystation.spi.protocol.queue.QueueMessage;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.DestinationPattern;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsProtocol;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Messages that are stored together. Their copies for several destinations share one body. */
final class Send extends Step {
    private static final int PARTS_MAX = 100;

    /** A smaller body is not worth a request of its own to store it once, or to free its memory. */
    private static final int SEPARATE_BYTES_MIN = 16 << 10;

    final List<byte[]> envelopes = new ArrayList<>(1);

    /** The names of its destinations, and of the full ones to which their routes have led. */
    final List<String> targets = new ArrayList<>(1);

    final Uploads uploads;
    final CompletableFuture<Void> stored = new CompletableFuture<>();
    final @Nullable String token;

    /** The size of the envelopes. */
    long bytes;

    /** The link of the attempt that is in flight; null between attempts. */
    @Nullable HomeLink attemptLink;

    private final Calls calls;
    private final @Nullable BooleanSupplier mustWait;

    // What the latest request has asked of the master.
    private boolean hasWaited;
    private boolean hasExceeded;

    private boolean isSetAside;

    /**
     * Creates a send without messages.
     *
     * @param mustWait null if the send ends with its link, because the client then repeats it or
     *     its transaction fails
     */
    Send(SendLine line, Calls calls, @Nullable String token, @Nullable BooleanSupplier mustWait) {
        super(line);
        this.calls = calls;
        this.token = token;
        this.mustWait = mustWait;
        uploads = new Uploads(calls);
    }

    /** Adds messages, and throws a {@link WireException} if one is malformed. */
    void encode(List<QueueMessage> messages) {
        List<List<QueueAddress>> destinations =
                messages.stream()
                        .map(message -> targetsOf(message.destination(), calls.hasVendorSyntax))
                        .toList();
        int copies = destinations.stream().mapToInt(List::size).sum();
        int inlineBytesMax =
                copies <= 1
                        ? JmsProtocol.CHUNK_BYTES_MAX
                        : Math.min(SEPARATE_BYTES_MIN, JmsProtocol.CHUNK_BYTES_MAX / copies);
        IdentityHashMap<QueueBody, Envelopes.Body> bodies = new IdentityHashMap<>(2);
        try {
            for (int i = 0; i < messages.size(); i++) {
                QueueMessage message = messages.get(i);
                Envelopes.Body body = bodies.computeIfAbsent(message.body(), Envelopes::encode);
                for (QueueAddress target : destinations.get(i)) {
                    targets.add(target.name());
                    add(
                            Envelopes.encode(message, body, target, calls.hasVendorSyntax),
                            inlineBytesMax);
                }
            }
        } catch (IllegalArgumentException e) {
            throw JmsError.INVALID_REQUEST.exception(String.valueOf(e.getMessage()));
        }
    }

    /** Returns the destinations that each get a copy of a message. */
    static List<QueueAddress> targetsOf(QueueAddress address, boolean hasVendorSyntax) {
        String name = address.name();
        if (!hasVendorSyntax
                || address.isTemporary()
                || (!name.contains(",") && !DestinationPattern.hasWildcard(name))) {
            return List.of(address);
        }
        List<String> parts = List.of(name.split(",", PARTS_MAX + 1));
        if (parts.size() > PARTS_MAX) {
            throw JmsError.INVALID_DESTINATION.exception(
                    "A composite destination must have at most " + PARTS_MAX + " parts");
        } else if (parts.stream().anyMatch(DestinationPattern::hasWildcard)) {
            throw JmsError.INVALID_DESTINATION.exception("Messages cannot be sent to a wildcard");
        }
        return parts.stream()
                .map(String::strip)
                .distinct()
                .map(part -> new QueueAddress(address.kind(), part))
                .toList();
    }

    @Override
    long memoryBytes() {
        return QueueConnection.SEND_OVERHEAD_BYTES + bytes + uploads.memoryBytes();
    }

    boolean canJoinBatch() {
        return token == null && uploads.isEmpty() && !line.isStopped();
    }

    /** Returns the link on which the send is made now. */
    HomeLink link() {
        return mustWait != null && (isSetAside || !calls.link.isUsable())
                ? calls.courier.link()
                : calls.link;
    }

    /** Writes the chunks that the master does not have yet. */
    CompletableFuture<Void> upload(HomeLink link) {
        return uploads.writeTo(link, isSetAside || mustWait == null);
    }

    /** Returns whether the send waits for room whatever the policy is. */
    boolean mustWait() {
        return mustWait != null && (calls.departure.isAbandoned() || mustWait.getAsBoolean());
    }

    /** Returns the next request for this send alone. */
    JmsFields newRequest(long waitedMs) {
        hasWaited = mustWait();
        // Waiting could lose the send of a client that is leaving, and its own would never end.
        hasExceeded =
                hasWaited
                        && (calls.departure.hasReached(Presence.LEAVING)
                                || line.holdsBackConsumerOf(this));
        return line.newRequest
                .get()
                .with(JmsField.MESSAGES, envelopes)
                .with(JmsField.TOKEN, token)
                .with(JmsField.BLOCKED_MS, waitedMs)
                .with(JmsField.MUST_WAIT, hasWaited ? true : null)
                .with(JmsField.MAY_EXCEED, hasExceeded ? true : null)
                .with(JmsField.UNLIMITED, (hasWaited && calls.cannotKeepSends()) ? true : null);
    }

    /** Returns whether the send is repeated after a refusal. */
    boolean waitsAfter(Throwable refusal) {
        if (Refusals.is(JmsError.RECONNECT, refusal)) {
            return mustWait != null;
        }
        String full = Refusals.fullDestinationOf(refusal);
        if (full != null && !targets.contains(full)) {
            targets.add(full);
        }
        boolean isBlocked =
                Refusals.is(JmsError.BLOCKED, refusal)
                        ? mustWait != null || !calls.departure.hasReached(Presence.OVERDUE)
                        : Refusals.is(JmsError.FULL, refusal) && (hasWaited || mustWait());
        boolean isDeadlocked =
                line.isStrict
                        && !calls.departure.isAbandoned()
                        && (hasExceeded || !mustWait())
                        && line.holdsBackConsumerOf(this);
        return isBlocked && !isDeadlocked;
    }

    /**
     * Makes a large body wait at the master instead of in memory.
     *
     * @return false if the send has no such body
     */
    boolean setAside() {
        if (envelopes.size() == 1 && bytes > SEPARATE_BYTES_MIN) {
            bytes = 0;
            add(JmsFields.decode(envelopes.removeFirst()), SEPARATE_BYTES_MIN);
        }
        isSetAside = !uploads.isEmpty();
        return isSetAside;
    }

    private void add(JmsFields envelope, int inlineBytesMax) {
        byte[] body = envelope.find(JmsField.BODY);
        if (body != null && body.length > inlineBytesMax) {
            envelope.with(JmsField.BODY, null)
                    .with(JmsField.UPLOAD, uploads.add(body, envelope.get(JmsField.DESTINATION)))
                    .with(JmsField.BODY_LENGTH, body.length);
        }
        envelopes.add(envelope.encode());
        bytes += envelopes.getLast().length;
        if (bytes > JmsProtocol.REQUEST_BYTES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "The headers and properties of a send's copies exceed "
                            + JmsProtocol.REQUEST_BYTES_MAX
                            + " bytes");
        }
    }
}
