package io.waystation.broker.group.storage;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.command.Reply;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.health.DiskGuard;
import io.waystation.broker.group.health.DiskUsage;
import io.waystation.internal.status.Holding;
import io.waystation.internal.status.StorageStatus;
import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.ReplicaAlarm;
import io.waystation.spi.env.NodeClock;
import io.waystation.spi.env.SerialExecutor;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Refuses the producers of a topic or JMS destination that uses too much storage, and reports on
 * the storage. Retries and dead letters are exempt, so that consumers can always reduce a backlog.
 * Confined to the group's executor, unless a method says otherwise.
 */
public final class StorageGuard implements GroupFeature {
    /** The disk use above which the holders are watched. It precedes their earliest refusal. */
    private static final int PRESSURE_PERCENT = 80;

    private static final int TICKS_PER_QUOTA_CHECK = 10;

    /** The interval at which backlogs are measured while none is reported. */
    private static final int TICKS_PER_BACKLOG_CHECK = 60;

    private static final Comparator<Holding> BY_URGENCY =
            Comparator.comparing(Holding::isRefused)
                    .thenComparing(Holding::isNearQuota)
                    .thenComparingLong(Holding::bytes)
                    .reversed();

    private final Parts parts;
    private final SerialExecutor executor;
    private final NodeClock clock;
    private final TopicQuotas quotas;
    private final Survey survey;
    private final DiskForecast forecast = new DiskForecast();
    private volatile Supplier<Optional<Stream<Holding>>> destinations =
            () -> Optional.of(Stream.empty());
    private boolean lacksJms;
    private LargeHolders refusable = LargeHolders.NONE;
    private HolderAlarms holderAlarms;
    private boolean isMaster;
    private int ticks;

    /**
     * The components of the group that the guard depends on.
     *
     * @param alarms the master's alarms
     */
    public record Parts(
            TopicMeter meter,
            DiskGuard disk,
            Supplier<DataRules> rules,
            GroupAlarms.Scope alarms) {}

    public StorageGuard(GroupName group, Parts parts, SerialExecutor executor, NodeClock clock) {
        this.parts = parts;
        this.executor = executor;
        this.clock = clock;
        this.quotas = new TopicQuotas(group, parts.meter, parts.rules);
        this.survey = new Survey(this::holdings, executor, clock);
        holderAlarms = new HolderAlarms(parts.meter::hasSeveralReaders);
    }

    /**
     * Sets the source of the JMS destinations, which is empty while they are unknown. Thread-safe.
     */
    public void watchDestinations(Supplier<Optional<Stream<Holding>>> source) {
        destinations = source;
    }

    private Stream<Holding> holdings() {
        Optional<Stream<Holding>> jms = destinations.get();
        lacksJms = jms.isEmpty();
        return Stream.concat(
                parts.meter.holdings(parts.rules.get().policies()), jms.orElseGet(Stream::empty));
    }

    /** Charges a send to its topic and returns null, or returns why it is refused. */
    public @Nullable Refusal admit(TopicSettings topic, long bytes) {
        Refusal refusal = refusalOfHolder(Holding.TOPIC, topic.name());
        if (refusal == null && quotas.exist()) {
            refusal = quotas.admit(topic, bytes);
        }
        return refusal == null || isExempt(Holding.TOPIC, topic.name()) ? null : refusal;
    }

    /** Returns a refusal if a topic or destination holds too much of a disk that is almost full. */
    public @Nullable Refusal refusalOfHolder(String kind, String name) {
        String text = refusable.refusal(kind, name, parts.disk.roomBytes());
        return text == null ? null : new Refusal(Refusal.Reason.DISK_FULL, text);
    }

    /** Returns how much the disk can take before any topic or destination is refused. */
    public long spareBytes() {
        return parts.disk.roomBytes() - refusable.marginBytes();
    }

    private static boolean isExempt(String kind, String name) {
        return kind.equals(Holding.TOPIC) && DiskGuard.Write.to(name) != DiskGuard.Write.SEND;
    }

    /**
     * Replies with this replica's status. Thread-safe.
     *
     * @param namePart text that the names of the listed holdings must contain
     * @param holdingsMax the maximum number to list; with 0, only the disk is measured
     */
    public void status(String namePart, int holdingsMax, Reply<StorageStatus> reply) {
        Consumer<List<Holding>> respond =
                all ->
                        reply.done(
                                statusOf(
                                        all.stream()
                                                .filter(each -> each.name().contains(namePart))
                                                .toList(),
                                        holdingsMax));
        Runnable task =
                holdingsMax == 0 ? () -> respond.accept(List.of()) : () -> survey.request(respond);
        if (!executor.execute(task)) {
            reply.refused(Refusal.overloaded());
        }
    }

    /** Replies, on the group's executor, with the holding of every topic. Thread-safe. */
    public void topics(Reply<List<Holding>> reply) {
        Consumer<List<Holding>> respond =
                all -> reply.done(withRefusals(parts.meter.ofEveryTopic(all)).toList());
        if (!executor.execute(() -> survey.request(respond))) {
            reply.refused(Refusal.overloaded());
        }
    }

    /** Replies, on the group's executor, with the use of one topic. Thread-safe. */
    public void use(String topic, Reply<TopicUse> reply) {
        if (!executor.execute(() -> reply.done(useOf(topic)))) {
            reply.refused(Refusal.overloaded());
        }
    }

    /**
     * Counts the scheduled and half messages of a deleted topic; 0 if a new topic of its name has
     * them. Call it on the group's executor.
     */
    public long pendingWithoutTopic(String name) {
        TopicUse use = useOf(name);
        return use.holding() == null ? use.pending().scheduled() + use.pending().half() : 0;
    }

    private TopicUse useOf(String topic) {
        TopicUse use = parts.meter.use(topic, parts.rules.get());
        Holding holding = use.holding();
        return holding != null && isRefused(holding)
                ? new TopicUse(
                        holding.refused(),
                        use.pending(),
                        use.isCounted(),
                        use.unimported(),
                        use.rules())
                : use;
    }

    private StorageStatus statusOf(List<Holding> holdings, int holdingsMax) {
        // Sends must not be refused by an older measurement than the one that is shown.
        quotas.expire();
        long totalBytes = parts.disk.poll().total();
        long freeBytes = Math.max(0, parts.disk.ownRoomBytes());
        List<Holding> listed =
                withRefusals(holdings).sorted(BY_URGENCY).limit(holdingsMax).toList();
        return new StorageStatus(
                totalBytes,
                freeBytes,
                forecast.secondsUntilFull(freeBytes),
                listed,
                holdings.size() - listed.size(),
                lacksJms);
    }

    private Stream<Holding> withRefusals(List<Holding> holdings) {
        return holdings.stream().map(each -> isRefused(each) ? each.refused() : each);
    }

    private boolean isRefused(Holding holding) {
        return !isExempt(holding.kind(), holding.name())
                && !holding.kind().startsWith(Holding.DELETED)
                && (parts.disk.isFull()
                        || TopicQuotas.isReached(holding)
                        || refusalOfHolder(holding.kind(), holding.name()) != null);
    }

    @Override
    public void start() {
        isMaster = true;
        ticks = 0;
        holderAlarms = new HolderAlarms(parts.meter::hasSeveralReaders);
        quotas.expire();
    }

    @Override
    public void stop(Refusal refusal) {
        isMaster = false;
        refusable = LargeHolders.NONE;
    }

    @Override
    public void tick() {
        forecast.observe(clock.monotonicNs(), parts.disk.usage());
        quotas.expire();
        if (!isMaster) {
            return;
        }
        int tick = ticks++;
        if (tick % TICKS_PER_QUOTA_CHECK == 0 || isUnderPressure()) {
            if (isUnderPressure()
                    || quotas.exist()
                    || holderAlarms.reportsBacklog()
                    || (tick % TICKS_PER_BACKLOG_CHECK == 0 && mayHaveLargeBacklog())) {
                survey.request(this::judge);
            } else {
                judge(List.of());
            }
        }
    }

    /** Becomes true well before a backlog is reported, so that its growth is known by then. */
    private boolean mayHaveLargeBacklog() {
        return parts.meter.logBytes() > parts.disk.roomBytes() / HolderAlarms.CLEARING_DIVISOR;
    }

    private boolean isUnderPressure() {
        return parts.disk.fullest().bytesOver(PRESSURE_PERCENT) > 0;
    }

    private void judge(List<Holding> holdings) {
        if (!isMaster) {
            return;
        }
        DiskUsage usage = parts.disk.fullest();
        LargeHolders holders =
                isUnderPressure() ? new LargeHolders(holdings, usage.total()) : LargeHolders.NONE;
        // An operator who lets the disk limit delete unread messages prefers that to refusals.
        boolean refuses = !parts.rules.get().retention().deletesUnreadForSpace();
        refusable = refuses ? holders : LargeHolders.NONE;
        TopicQuotas.updateAlarms(holdings, parts.alarms);
        HolderAlarms.Disk disk =
                new HolderAlarms.Disk(usage, parts.disk.roomBytes(), isUnderPressure(), refuses);
        parts.alarms.replace(
                HolderAlarms.KIND, holderAlarms.update(holdings, disk, clock.monotonicNs()));
        parts.alarms.replace(
                DiskGuard.DISK_FULL,
                refusable
                        .refused(parts.disk.roomBytes())
                        .filter(this::isRefused)
                        .map(holder -> refusalAlarm(holder, usage))
                        .toList());
    }

    private static ReplicaAlarm refusalAlarm(Holding holder, DiskUsage usage) {
        return new ReplicaAlarm(
                DiskGuard.DISK_FULL,
                holder.kind() + " " + holder.name(),
                usage.percent(),
                "The disk is almost full, and "
                        + LargeHolders.describe(holder)
                        + ", so its sends are refused. "
                        + LargeHolders.remedy(holder));
    }
}
