package io.waystation.jms.link;

import io.netty.util.concurrent.FastThreadLocal;
import io.waystation.jms.error.BrokerErrors;
import io.waystation.jms.error.JmsExceptions;
import io.waystation.wire.Credentials;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.WaystationRequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;
import io.waystation.wire.jms.ResumableLink;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.jms.JMSException;

/**
 * Keeps a {@link BrokerLink} connected, using a background thread. It sends heartbeats, detects a
 * failed or unresponsive master, and resumes the connection on the new master. Public methods are
 * thread-safe.
 */
public final class LinkSupervisor {

    private static final Logger LOG = LoggerFactory.getLogger(LinkSupervisor.class);
    private static final long HEARTBEAT_INTERVAL_MS = 1_000;
    private static final long SUSPICION_MS = 500;
    private static final long BACKOFF_MS_MIN = 20;
    private static final long BACKOFF_MS_MAX = 1_000;
    private static final long CLOSE_TIMEOUT_MS = 5_000;
    private static final long STOP_TIMEOUT_MS = 2_000;
    private static final long WARNING_INTERVAL_MS = 60_000;

    private final BrokerLink link;
    private final ConnectionUrl url;
    private final Connector connector;
    private final String user;
    private final boolean needsVendorSyntax;
    private final CountDownLatch stopped = new CountDownLatch(1);
    private String master;

    /**
     * True if the next connection attempt can skip the name server lookup and reuse the master's
     * address. This lets the client recover from a brief network failure even if no name server is
     * reachable.
     */
    private boolean isMasterKnown;

    private long warnedNs = System.nanoTime();
    private long outageStartNs;
    private long outageLimitMs;

    /** The length of an outage after which calls fail, although the reconnect continues. */
    private long callLimitMs = ConnectionUrl.UNLIMITED;

    private boolean haveCallsFailed;
    private volatile @Nullable Long closeStartNs;

    private LinkSupervisor(
            BrokerLink link,
            ConnectionUrl url,
            Optional<Credentials> credentials,
            boolean needsVendorSyntax)
            throws JMSException {
        this.link = link;
        this.url = url;
        this.needsVendorSyntax = needsVendorSyntax;
        user = credentials.map(Credentials::accessKey).orElse("");
        connector = new Connector(url, credentials, link::onBrokerRequest, this::mustStopWaiting);
        master = connector.recentMaster();
        isMasterKnown = !master.isEmpty();
        outageStartNs = System.nanoTime();
        outageLimitMs = url.connectTimeoutMs();
    }

    /** Connects a link on the calling thread and supervises it until {@link #close}. */
    public static LinkSupervisor connect(
            BrokerLink link,
            ConnectionUrl url,
            Optional<Credentials> credentials,
            boolean needsVendorSyntax)
            throws JMSException {
        boolean hadThreadLocals = FastThreadLocal.size() > 0;
        try {
            return start(link, url, credentials, needsVendorSyntax);
        } finally {
            // Netty leaves thread locals on a thread that opens a socket. On an application's
            // thread, they would keep the provider's class loader after an undeploy.
            if (!hadThreadLocals) {
                FastThreadLocal.removeAll();
            }
        }
    }

    private static LinkSupervisor start(
            BrokerLink link,
            ConnectionUrl url,
            Optional<Credentials> credentials,
            boolean needsVendorSyntax)
            throws JMSException {
        LinkSupervisor supervisor = new LinkSupervisor(link, url, credentials, needsVendorSyntax);
        boolean isStarted = false;
        try {
            RemotingChannel socket = supervisor.connectWithRetries();
            Thread thread = new Thread(() -> supervisor.supervise(socket), "waystation-jms-link");
            thread.setDaemon(true);
            thread.start();
            isStarted = true;
            return supervisor;
        } catch (WireException e) {
            throw BrokerErrors.toException(e);
        } catch (InterruptedException e) {
            throw JmsExceptions.interrupted(e);
        } finally {
            if (!isStarted) {
                supervisor.connector.close();
            }
        }
    }

    /**
     * Shortens the failover timeout, so that closing does not wait long for an unreachable broker.
     */
    public void beginClose() {
        closeStartNs = System.nanoTime();
    }

    /** Frees the connection's resources on the broker and closes the link. */
    public void close() throws JMSException {
        WireException closed = JmsError.CONNECTION_UNKNOWN.exception("The connection is closed");
        Request request;
        try (Mutex.Hold hold = link.mutex().hold()) {
            request = link.submit(JmsOperation.DISCONNECT, new JmsFields());
            request.whenDone(() -> link.end(closed));
        }
        try {
            request.awaitCleanup();
        } finally {
            awaitStop();
        }
    }

    /**
     * Waits until the socket and the I/O threads are released. After an undeploy that would fail,
     * because it needs classes that the closed class loader can no longer load.
     */
    private void awaitStop() {
        try {
            if (!stopped.await(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS)) {
                LOG.debug("The connection to {} is still releasing its socket", url);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void supervise(RemotingChannel first) {
        outageLimitMs = url.failoverTimeoutMs();
        callLimitMs = url.callTimeoutMs();
        try {
            monitor(first);
            outageStartNs = System.nanoTime();
            while (!link.hasEnded()) {
                LOG.info("Reconnecting after losing broker {}: {}", master, link.lossReason());
                RemotingChannel socket = connectWithRetries();
                LOG.info("Reconnected to broker {} after {} ms", master, elapsedMs(outageStartNs));
                monitor(socket);
                if (link.hasResponded()) {
                    outageStartNs = System.nanoTime();
                } else {
                    // The broker accepted the connection but served no request, so the outage
                    // continues and its timer is not reset.
                    backOff(JmsError.RECONNECT.exception(link.lossReason()));
                }
            }
        } catch (InterruptedException | RuntimeException | Error e) {
            link.end(
                    failure(
                            "The connection failed; the outcome of calls in progress is unknown",
                            e));
        } finally {
            connector.close();
            stopped.countDown();
        }
    }

    /** Sends heartbeats and checks that the master responds, until the socket is lost. */
    private void monitor(RemotingChannel socket) throws InterruptedException {
        while (link.transmitFor(Connector.ROUTE_CHECK_MS)) {
            if (link.apply(ResumableLink::unresponsiveMs) > SUSPICION_MS
                    && connector.isReplaced(master)) {
                isMasterKnown = false;
                link.detach(socket, "Another broker is master");
            } else if (link.apply(ResumableLink::unresponsiveMs) > Connector.RESPONSE_TIMEOUT_MS) {
                link.detach(socket, "The broker does not respond");
            } else {
                link.heartbeatIfDue(HEARTBEAT_INTERVAL_MS);
            }
        }
    }

    private RemotingChannel connectWithRetries() throws InterruptedException {
        haveCallsFailed = false;
        Long refusedNs = null;
        while (true) {
            try {
                if (!isMasterKnown) {
                    master = connector.findMaster();
                    isMasterKnown = true;
                }
                return handshake(connector.open(master));
            } catch (WireException e) {
                JmsError error = JmsError.of(e.responseCode());
                if (error == JmsError.CONNECTION_UNKNOWN
                        && outageLimitMs == ConnectionUrl.UNLIMITED) {
                    link.run(ResumableLink::forget);
                } else if (!isRetriable(error)) {
                    throw e;
                } else if (error == JmsError.SECURITY) {
                    // If this lasts, the application must learn that it needs new credentials.
                    if (refusedNs == null) {
                        refusedNs = System.nanoTime();
                    } else if (elapsedMs(refusedNs) >= callLimitMs) {
                        throw e;
                    }
                }
                if (isMasterKnown) {
                    connector.alternate();
                }
                isMasterKnown = false;
                backOff(e);
            }
        }
    }

    private boolean isRetriable(JmsError error) {
        switch (error) {
            case RECONNECT:
                return true;
            case SECURITY:
            case UNSUPPORTED:
            case INTERNAL:
            case FULL:
                // Retry these errors only on a reconnect, because a restarted node may not have
                // loaded its users or feature level yet.
                return link.apply(ResumableLink::wasAccepted);
            default:
                return false;
        }
    }

    private RemotingChannel handshake(RemotingChannel socket) throws InterruptedException {
        try {
            JmsFields request =
                    link.apply(state -> state.resume(new JmsFields()))
                            .with(JmsField.CONNECTION, link.id())
                            .with(JmsField.VENDOR_SYNTAX, needsVendorSyntax ? true : null);
            RemotingCommand connect =
                    JmsOperation.CONNECT
                            .request(request)
                            .addIfPresent(
                                    WaystationRequestCode.CLIENT_VERSION_FIELD,
                                    getClass().getPackage().getImplementationVersion());
            String zone = url.zone();
            if (zone != null) {
                connect.add(RouteRequestHeader.ZONE_NAME, zone);
            }
            JmsFields response = connector.call(socket, connect, master);
            if (needsVendorSyntax && !response.is(JmsField.VENDOR_SYNTAX)) {
                throw JmsError.UNSUPPORTED.exception(
                        "Broker "
                                + master
                                + " is too old for the option vendorSyntax. Upgrade all nodes, then"
                                + " run 'waystation cluster finalize-upgrade'.");
            }
            boolean hasExpired = link.apply(state -> state.accept(response));
            if (hasExpired) {
                restoreResources(socket);
            }
            JmsFields identity =
                    new JmsFields()
                            .with(JmsField.CONNECTION, link.id())
                            .with(JmsField.ATTEMPT, request.get(JmsField.ATTEMPT));
            link.attach(
                    socket,
                    connector.secondSocket(socket, identity),
                    user + '@' + response.get(JmsField.NAME),
                    hasExpired,
                    response.is(JmsField.BATCH));
            return socket;
        } catch (WireException e) {
            socket.close();
            throw e;
        }
    }

    private void restoreResources(RemotingChannel socket) throws InterruptedException {
        LOG.warn(
                "Broker {} had expired the connection; unacknowledged messages will be redelivered",
                master);
        for (Resource resource : link.resources()) {
            try {
                connector.call(
                        socket, resource.creation.operation().request(resource.fields), master);
            } catch (WireException e) {
                // Ignore the error if the original creation request is still pending. That request
                // will be resent and will report the error to its own caller.
                if (resource.creation.isDone()
                        || JmsError.of(e.responseCode()) == JmsError.RECONNECT) {
                    throw e;
                }
            }
        }
    }

    /**
     * Sleeps before the next connection attempt, for about 5% of the time since the connection was
     * lost. Throws if the outage has exceeded its time limit.
     */
    private void backOff(WireException cause) throws InterruptedException {
        long outageMs = elapsedMs(outageStartNs);
        if (isOverdue()) {
            throw failure("Cannot connect to " + url + " after " + outageMs + " ms", cause);
        }
        if (outageMs >= callLimitMs) {
            failCalls(outageMs, cause);
        }
        if (Math.min(outageMs, elapsedMs(warnedNs)) >= WARNING_INTERVAL_MS) {
            warnedNs = System.nanoTime();
            LOG.warn(
                    "Still trying to connect to {} after {} s: {}",
                    url,
                    outageMs / 1_000,
                    cause.getMessage());
        }
        Thread.sleep(Math.min(BACKOFF_MS_MAX, Math.max(BACKOFF_MS_MIN, outageMs / 20)));
    }

    private void failCalls(long outageMs, WireException cause) {
        haveCallsFailed = true;
        String message =
                "The call's outcome is unknown; cannot connect to "
                        + url
                        + " after "
                        + outageMs
                        + " ms";
        link.run(state -> state.abandonRequests(failure(message, cause)));
    }

    /** Calls end only one attempt of an outage, so that they cannot prevent a slow reconnect. */
    private boolean mustStopWaiting() {
        return isOverdue() || (!haveCallsFailed && elapsedMs(outageStartNs) >= callLimitMs);
    }

    private boolean isOverdue() {
        long outageMs = elapsedMs(outageStartNs);
        Long closingNs = closeStartNs;
        return link.hasEnded()
                || outageMs >= outageLimitMs
                || (closingNs != null
                        && Math.min(outageMs, elapsedMs(closingNs)) >= CLOSE_TIMEOUT_MS);
    }

    private static WireException failure(String message, Throwable cause) {
        WireException failure =
                JmsError.CONNECTION_UNKNOWN.exception(message + ": " + cause.getMessage());
        failure.initCause(cause);
        return failure;
    }

    private static long elapsedMs(long startNs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
    }
}
