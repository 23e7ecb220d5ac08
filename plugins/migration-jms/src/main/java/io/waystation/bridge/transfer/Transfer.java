package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.home.StateQueue;
import io.waystation.bridge.home.StateRecord;
import io.waystation.bridge.vendor.Advisories;
import io.waystation.bridge.vendor.Classic;
import io.waystation.bridge.vendor.MessageConversion;
import io.waystation.bridge.vendor.VendorErrors;
import io.waystation.spi.text.Text;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Enumeration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToLongFunction;

import javax.jms.Connection;
import javax.jms.Destination;
import javax.jms.InvalidDestinationException;
import javax.jms.JMSException;
import javax.jms.JMSSecurityException;
import javax.jms.MessageConsumer;
import javax.jms.Queue;
import javax.jms.QueueBrowser;
import javax.jms.Session;
import javax.jms.Topic;

/** The lanes of a bridge on one pair of connections, and what they share. Thread-safe. */
public final class Transfer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Transfer.class);

    /** JMS can measure a queue only by downloading its messages, so the count is limited. */
    private static final int BROWSED_MAX = 1_000;

    private static final long BROWSE_NS_MAX = TimeUnit.MILLISECONDS.toNanos(500);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);
    private static final String SLOT_TYPE = "slot";

    final Bridge bridge;
    final HomeLink home;
    final StateQueue state;
    final ReturnAddresses returnAddresses;
    final Receipts receipts;
    final LeftMessages left;
    final OpenRequests requests;
    final OwedReplies owed;
    final MessageConversion conversion;
    final History history;
    final Moved moved;
    final Peers peers;
    final HomeDestinations destinations;
    final Connection remote;
    final boolean isClassic;
    final Advisories advisories;
    final Routing routing;
    final Origins origins = new Origins(this);
    final MovedJobs movedJobs;

    private final HomeSide side;
    private final @Nullable QueueSweep sweep;
    private final @Nullable JobMover jobs;
    private final Set<Lane> lanes = ConcurrentHashMap.newKeySet();
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** The remote queues that get copies of the bridged messages, by their source. */
    private final Map<JmsAddress, List<String>> copyQueues = new ConcurrentHashMap<>();

    private final Map<Integer, Queue> slots = new ConcurrentHashMap<>();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
    private long movedAtMeasurement;

    /** The work of one thread. */
    interface Task {
        void run() throws JMSException, InterruptedException;
    }

    /** Prepares a transfer. The caller closes both connections after it. */
    public Transfer(
            HomeSide side, Connection remote, MessageConversion conversion, History history) {
        this.side = side;
        this.remote = remote;
        this.conversion = conversion;
        this.history = history;
        moved = history.moved;
        bridge = side.bridge;
        home = side.link;
        state = side.state;
        returnAddresses = side.returnAddresses;
        int receiptsMax =
                bridge.hasPattern() ? Receipts.PATTERN_INHERITED_MAX : Receipts.INHERITED_MAX;
        receipts = new Receipts(state.inherited(Receipts.TYPE), receiptsMax, state::delete);
        owed = side.owed;
        left = new LeftMessages(state, bridge);
        requests = new OpenRequests(state::delete);
        peers = history.peers;
        destinations = side.destinations;
        isClassic = Classic.owns(remote);
        advisories = new Advisories(remote, bridge.broker());
        routing = new Routing(destinations, advisories, peers, bridge.broker(), isClassic);
        movedJobs = new MovedJobs(destinations, bridge);
        sweep = bridge.hasPattern() ? new QueueSweep(this) : null;
        jobs = isClassic && bridge.movesInbound() ? new JobMover(this) : null;
    }

    /** Starts the lanes. */
    public void start() throws JMSException {
        // The remote broker refuses the id while a predecessor holds messages, which keeps the
        // order.
        remote.setClientID(bridge.clientId());
        remote.setExceptionListener(this::fail);
        remote.start();
        home.onClose(() -> fail(JmsError.RECONNECT.exception("the connection was closed")));
        state.inherited(OpenRequests.TYPE).forEach(requests::add);
        for (StateRecord slot : state.inherited(SLOT_TYPE)) {
            openSlot(Integer.parseInt(slot.values().getFirst()));
        }
        run(
                new OutboundLane(
                        this,
                        Lane.Source.REPLIES,
                        session(),
                        new JmsFields().with(JmsField.DESTINATION, returnAddresses.queue())));
        if (sweep != null) {
            start(platformThread("queues"), sweep::run);
        } else if (!bridge.paused()) {
            run(
                    bridge.movesInbound()
                            ? inbound()
                            : new OutboundLane(
                                    this,
                                    Lane.Source.DESTINATION,
                                    session(),
                                    side.sourceConsumer()));
        }
        if (!bridge.paused() && bridge.retries() > 0) {
            retry();
        }
        if (jobs != null) {
            start(platformThread("jobs"), jobs::run);
        }
    }

    private Lane inbound() throws JMSException {
        Session session = session();
        Destination source = remoteDestination(session, bridge.localAddress());
        MessageConsumer consumer =
                bridge.movesTopic()
                        ? session.createDurableSubscriber((Topic) source, bridge.clientId())
                        : session.createConsumer(source, left.excludeFrom(null));
        return new InboundLane(this, Lane.Source.DESTINATION, session, consumer, 0);
    }

    private void retry() throws JMSException {
        Session session = session();
        String due = Marks.dueForRetry(bridge);
        side.deleteNotices(due + " AND " + Marks.LEFT + " = TRUE");
        if (!bridge.movesInbound()) {
            run(
                    new OutboundLane(
                            this,
                            Lane.Source.ASIDE,
                            session,
                            new JmsFields()
                                    .with(JmsField.DESTINATION, side.aside)
                                    .with(JmsField.SELECTOR, due)));
            return;
        }
        try {
            MessageConsumer consumer =
                    session.createConsumer(
                            session.createQueue(bridge.asideQueue()), left.excludeFrom(due));
            side.deleteNotices(due);
            run(new InboundLane(this, Lane.Source.ASIDE, session, consumer, 0));
        } catch (JMSSecurityException | InvalidDestinationException e) {
            // The notices of its messages stay, and with them the alarm.
            LOG.warn(
                    "Cannot retry the messages in {}: {}",
                    bridge.asideQueue(),
                    VendorErrors.explain(bridge.broker(), e));
        }
    }

    /** Returns the remote queue of a slot, which this and all later transfers then consume. */
    Queue listenTo(int slot) throws JMSException {
        Queue queue = slots.get(slot);
        if (queue == null) {
            queue = openSlot(slot);
            state.store(List.of(StateRecord.of(SLOT_TYPE, List.of(Integer.toString(slot)))));
        }
        return queue;
    }

    private Queue openSlot(int slot) throws JMSException {
        Session session = session();
        boolean isInUse = false;
        try {
            Queue queue = session.createQueue(bridge.ownQueue("replies." + slot));
            MessageConsumer consumer = session.createConsumer(queue, left.excludeFrom(null));
            isInUse = slots.putIfAbsent(slot, queue) == null;
            if (isInUse) {
                run(new InboundLane(this, Lane.Source.REPLIES, session, consumer, slot));
            }
            return queue;
        } finally {
            if (!isInUse) {
                session.close();
            }
        }
    }

    void expectReplies(List<StateRecord> sent) {
        if (!sent.isEmpty()) {
            state.store(sent);
            sent.forEach(requests::add);
        }
    }

    /** Tells the opposite bridge of a topic, if there is one, which messages not to return. */
    void expectEchoes(long crossedMs, List<String> ids) {
        if (side.echoes != null) {
            Echoes.announce(home, side.echoes, crossedMs, ids);
        }
    }

    Destination remoteDestination(Session session, JmsAddress local) throws JMSException {
        String name = bridge.remoteNameOf(local);
        if (bridge.hasPattern() && !bridge.movesInbound() && name.matches(".*[,?].*|.*://.*")) {
            throw new InvalidDestinationException("its client would misread the name " + name);
        }
        return bridge.movesTopic() ? session.createTopic(name) : session.createQueue(name);
    }

    /** Returns the destinations into which the remote broker has copied an inbound message. */
    Set<JmsAddress> remoteCopies(JmsAddress source) {
        Set<JmsAddress> targets = routing.remoteCopies(source);
        copyQueues.put(
                source,
                targets.stream().filter(JmsAddress::isQueue).map(JmsAddress::name).toList());
        return targets;
    }

    /** Throws or blocks if the remote connection is broken. */
    public void checkConnection() throws JMSException {
        session().close();
    }

    /** Returns the number of scheduled messages at the remote broker, or -1 if it is unknown. */
    public long remoteJobs() {
        return jobs == null ? -1 : jobs.remaining();
    }

    long remoteJobs(JmsAddress local) {
        return jobs == null ? -1 : jobs.remaining(local);
    }

    /** Returns the queues of a pattern, or nothing if they are unknown. */
    public Optional<List<BridgedQueue>> queues() {
        return sweep == null ? Optional.empty() : sweep.progress();
    }

    /**
     * Returns a lower bound of the messages that wait for an inbound bridge, with the scheduled
     * ones, or -1 if it is unknown. One thread calls it.
     */
    public long remoteBacklog() {
        List<Long> parts = new ArrayList<>(List.of(jobs == null ? 0 : jobs.remaining()));
        if (sweep == null) {
            parts.add(dueInDestination());
        } else {
            queues().ifPresentOrElse(
                            all ->
                                    all.forEach(each ->
                                            parts.add(
                                                    each.depth() - Math.max(0, each.scheduled()))),
                            () -> parts.add(-1L));
        }
        long known = parts.stream().mapToLong(each -> Math.max(0, each)).sum();
        return known == 0 && parts.contains(-1L) ? -1 : known;
    }

    private long dueInDestination() {
        // Browsing would download as much again from a source that is already at its limit.
        long fullBatches = sumOfInbound(InboundLane::fullBatch);
        if (fullBatches > 0) {
            return fullBatches;
        }
        long held = sumOfInbound(InboundLane::held);
        if (bridge.movesTopic()) {
            // A subscription cannot be browsed, but it is empty if its consumer gets nothing.
            boolean isIdle = !bridge.paused() && movedAtMeasurement == moved.total();
            movedAtMeasurement = moved.total();
            return held > 0 || isIdle ? held : -1;
        }
        try (Session session = remote.createSession(false, Session.AUTO_ACKNOWLEDGE);
                QueueBrowser browser =
                        session.createBrowser(
                                (Queue) remoteDestination(session, bridge.localAddress()))) {
            Enumeration<?> messages = browser.getEnumeration();
            long startNs = System.nanoTime();
            int count = 0;
            while (count < BROWSED_MAX
                    && (count == 0 || System.nanoTime() - startNs < BROWSE_NS_MAX)
                    && messages.hasMoreElements()) {
                messages.nextElement();
                count++;
            }
            return Math.max(held, count);
        } catch (JMSException | RuntimeException notBrowsable) {
            return -1;
        }
    }

    private long sumOfInbound(ToLongFunction<InboundLane> figure) {
        return lanes.stream()
                .mapToLong(each ->
                        each instanceof InboundLane lane && !lane.movesReplies()
                                ? figure.applyAsLong(lane)
                                : 0)
                .sum();
    }

    /** Returns why a lane does not move; empty if all do. */
    public Text obstacle() {
        return lanes.stream()
                .map(Lane::obstacle)
                .filter(each -> !each.isEmpty())
                .findFirst()
                .orElseGet(() -> sweep == null ? Text.EMPTY : sweep.obstacle());
    }

    /** Returns what stays at the remote broker although the bridge runs; empty if nothing does. */
    public Text notice() throws JMSException {
        advisories.catchUp();
        Set<String> queues = new HashSet<>();
        copyQueues.values().forEach(queues::addAll);
        queues.removeIf(
                name -> peers.all().stream().anyMatch(each -> each.covers(JmsAddress.queue(name))));
        if (queues.isEmpty()) {
            return jobs == null ? Text.EMPTY : jobs.notice();
        }
        return Text.of(
                "BRIDGE_COPIES_STAY",
                "{0} copies the bridged messages to {1}, which no bridge moves. Create one before"
                        + " their consumers move",
                bridge.broker(),
                JobCensus.some(queues));
    }

    /** Waits for the transfer to end, and returns the cause if it has failed. */
    public Optional<Throwable> awaitFailure(Duration timeout) throws InterruptedException {
        boolean _ = ended.await(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return Optional.ofNullable(failure.get());
    }

    /** Lets a lane wait, and throws once the transfer has ended. */
    void pause(long ms) throws InterruptedException {
        if (ended.await(ms, TimeUnit.MILLISECONDS)) {
            throw new InterruptedException("The transfer has ended");
        }
    }

    /** Ends the transfer without a failure, so that the next one opens new consumers. */
    void restart() {
        ended.countDown();
    }

    public boolean hasEnded() {
        return ended.getCount() == 0;
    }

    Session session() throws JMSException {
        return remote.createSession(true, Session.SESSION_TRANSACTED);
    }

    private void run(Lane lane) {
        lanes.add(lane);
        start(
                platformThread(Integer.toString(lanes.size())),
                () -> {
                    while (!hasEnded()) {
                        boolean _ = lane.moveBatch();
                        lane.report(Text.EMPTY);
                    }
                });
    }

    private Thread.Builder platformThread(String purpose) {
        return Thread.ofPlatform().daemon().name("bridge-" + bridge.name() + "-" + purpose);
    }

    /** Runs one of many tasks that mostly wait. */
    Thread runBriefly(Task task) {
        return start(Thread.ofVirtual().name("bridge-" + bridge.name()), task);
    }

    private Thread start(Thread.Builder builder, Task task) {
        Thread thread =
                builder.unstarted(() -> {
                    try {
                        task.run();
                    } catch (Exception | Error e) {
                        // Nothing that a vendor's code throws may end the node.
                        fail(e);
                    } finally {
                        threads.remove(Thread.currentThread());
                    }
                });
        threads.add(thread);
        thread.start();
        return thread;
    }

    private void fail(Throwable cause) {
        if (!hasEnded()) {
            failure.compareAndSet(null, cause);
        }
        ended.countDown();
    }

    /** Lets the lanes finish their batches, so that an orderly stop repeats no message. */
    @Override
    public void close() {
        ended.countDown();
        long deadlineNs = System.nanoTime() + STOP_TIMEOUT.toNanos();
        try {
            for (Thread thread : threads) {
                if (thread.isAlive()) {
                    thread.join(Duration.ofNanos(deadlineNs - System.nanoTime()));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        threads.forEach(Thread::interrupt);
    }
}
