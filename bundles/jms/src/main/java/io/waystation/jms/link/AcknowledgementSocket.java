package io.waystation.jms.link;

import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.net.NumberSocket;
import io.waystation.wire.net.TlsOptions;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * The second socket that belongs to one main socket of a connection. An acknowledgement whose ids
 * are written here survives a crash of the application, so it need not wait for its commit. The
 * socket is open only while the application acknowledges often. See docs/design/jms.md.
 * Thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // identity is meant
final class AcknowledgementSocket {
    private static final Logger LOG = LoggerFactory.getLogger(AcknowledgementSocket.class);
    private static final int TIMEOUT_MS = 3_000;

    /** How long the socket is used after a heartbeat that has confirmed its ids. */
    private static final long LEASE_NS = TimeUnit.SECONDS.toNanos(3);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(10);

    /** The socket closes long before a load balancer could drop it as idle. */
    private static final int IDLE_HEARTBEATS_MAX = 10;

    private final InetSocketAddress broker;
    private final TlsOptions tls;
    private final Optional<Credentials> credentials;
    private final JmsFields identity;
    private final Burst burst = new Burst();

    /** Null while the socket is closed. It may still be opening, and then has no lease. */
    private volatile @Nullable Lease current;

    // Guarded by this.
    private long retryNs = System.nanoTime();
    private boolean hasEnded;

    private static final class Lease {
        final NumberSocket socket = new NumberSocket();
        volatile boolean isOpen;
        volatile long endNs;
        long writtenAtHeartbeat;
        int idleHeartbeats;

        boolean isValid() {
            return isOpen && System.nanoTime() - endNs < 0;
        }
    }

    /** Takes the fields of {@link JmsOperation#OPEN_ACKNOWLEDGEMENTS}. */
    AcknowledgementSocket(
            InetSocketAddress broker,
            TlsOptions tls,
            Optional<Credentials> credentials,
            JmsFields identity) {
        this.broker = broker;
        this.tls = tls;
        this.credentials = credentials;
        this.identity = identity;
    }

    /** Returns false if the acknowledgement must wait. The caller must not hold the mutex. */
    boolean write(long[] ids) {
        Lease lease = current;
        if (lease == null) {
            if (burst.count()) {
                beginOpening();
            }
            return false;
        }
        if (!lease.isValid()) {
            return false;
        }
        try {
            lease.socket.write(ids);
            return true;
        } catch (IOException e) {
            fail(lease, e.toString());
            return false;
        }
    }

    private synchronized void beginOpening() {
        if (current == null && !hasEnded && System.nanoTime() - retryNs >= 0) {
            Lease lease = new Lease();
            current = lease;
            Thread opener = new Thread(() -> open(lease), "waystation-jms-acknowledgements");
            opener.setDaemon(true);
            opener.start();
        }
    }

    private void open(Lease lease) {
        RemotingCommand request = JmsOperation.OPEN_ACKNOWLEDGEMENTS.request(identity);
        credentials.ifPresent(keys -> keys.sign(request));
        try {
            JmsError.bodyOf(lease.socket.open(broker, tls, request, TIMEOUT_MS));
            lease.endNs = System.nanoTime() + LEASE_NS;
            lease.isOpen = true;
            LOG.debug("Opened a second socket to {} for acknowledgements", broker);
        } catch (IOException | WireException e) {
            fail(lease, e.toString());
        }
    }

    /** Checks the socket with a heartbeat that was just submitted. The caller holds the mutex. */
    void check(Request heartbeat) {
        Lease lease = current;
        if (lease == null || !lease.isOpen) {
            return;
        }
        // The latest ids may still be on their way, but not those before the previous heartbeat.
        long due = lease.writtenAtHeartbeat;
        lease.writtenAtHeartbeat = lease.socket.written();
        lease.idleHeartbeats = due == lease.writtenAtHeartbeat ? lease.idleHeartbeats + 1 : 0;
        if (!lease.isValid() || !lease.socket.isIntact()) {
            fail(lease, "the broker has not confirmed its ids");
        } else if (lease.idleHeartbeats >= IDLE_HEARTBEATS_MAX) {
            close(lease);
        } else {
            long endNs = System.nanoTime() + LEASE_NS;
            heartbeat.whenDone(() -> {
                if (heartbeat.result().get(JmsField.ACKNOWLEDGED, -1L) >= due) {
                    lease.endNs = endNs;
                }
            });
        }
    }

    /** Closes the socket for good, because its main socket is gone. */
    synchronized void end() {
        hasEnded = true;
        Lease lease = current;
        if (lease != null) {
            close(lease);
        }
    }

    private synchronized void fail(Lease lease, String reason) {
        if (lease == current) {
            LOG.info(
                    "Acknowledgements wait, because a second socket to {} failed: {}",
                    broker,
                    reason);
            retryNs = System.nanoTime() + RETRY_NS;
            close(lease);
        }
    }

    private synchronized void close(Lease lease) {
        if (lease == current) {
            current = null;
        }
        try {
            lease.socket.close();
        } catch (IOException e) {
            LOG.debug("Failed to close the second socket to {}", broker, e);
        }
    }
}
