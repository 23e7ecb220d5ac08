package io.waystation.nameserver;

import io.waystation.internal.route.BrokerRoute;
import io.waystation.spi.GroupName;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Hides a change of master from RocketMQ's clients. They drop the queues of a group without a
 * master until their next refresh, which moves ordered keys to other queues. A slave therefore
 * stands in, and forwards their requests to the next master. Thread-safe.
 */
final class Vacancies {
    /** Exceeds an election at the slowest failure detection. */
    static final long STAND_IN_NS = TimeUnit.SECONDS.toNanos(15);

    private final LongSupplier clockNs;
    private final long startNs;
    private final Map<GroupName, Vacancy> latest = new ConcurrentHashMap<>();

    private record Vacancy(BrokerRoute former, long sinceNs) {}

    Vacancies(LongSupplier clockNs) {
        this.clockNs = clockNs;
        startNs = clockNs.getAsLong();
    }

    /** Returns for how long this name server has known no master of a group that has none. */
    long durationMs(GroupName group) {
        Vacancy vacancy = latest.get(group);
        return TimeUnit.NANOSECONDS.toMillis(
                clockNs.getAsLong() - (vacancy == null ? startNs : vacancy.sinceNs));
    }

    /** Records a change of a group. Call it before readers can see the change. */
    void observe(GroupRoute before, GroupRoute after) {
        if (!after.hasMaster()) {
            before.master()
                    .ifPresent(former ->
                            latest.put(after.group(), new Vacancy(former, clockNs.getAsLong())));
        }
    }

    /** Returns the group, with a stand-in if it has recently lost its master. */
    GroupRoute fill(GroupRoute group) {
        Vacancy vacancy = latest.get(group.group());
        return vacancy != null
                        && clockNs.getAsLong() - vacancy.sinceNs < STAND_IN_NS
                        && !group.hasMaster()
                ? group.withStandInFor(vacancy.former)
                : group;
    }
}
