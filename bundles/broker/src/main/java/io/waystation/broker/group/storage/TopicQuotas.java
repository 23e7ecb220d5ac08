package io.waystation.broker.group.storage;

import io.waystation.broker.group.alarm.GroupAlarms;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.TopicPolicies;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.internal.status.Holding;
import io.waystation.spi.GroupName;
import io.waystation.spi.alarm.ReplicaAlarm;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Enforces the storage quotas of topics. A topic is measured at its first send in each second, and
 * the following sends are added to that. Confined to the group's executor.
 */
final class TopicQuotas {
    private static final String NEAR = "TOPIC_QUOTA_NEAR";
    private static final String REACHED = "TOPIC_QUOTA_REACHED";
    private static final String REMEDY =
            "Raise the quota, shorten the topic's retention, or purge it. Its dead letters and"
                    + " scheduled messages count too.";

    private final GroupName group;
    private final TopicMeter meter;
    private final Supplier<DataRules> rules;
    private final Map<String, Account> accounts = new HashMap<>();
    private TopicPolicies policies = new TopicPolicies(List.of());
    private boolean hasQuotas;

    private static final class Account {
        long quotaBytes;
        long usedBytes;
    }

    TopicQuotas(GroupName group, TopicMeter meter, Supplier<DataRules> rules) {
        this.group = group;
        this.meter = meter;
        this.rules = rules;
    }

    /** Returns whether any policy has a quota. */
    @SuppressWarnings("ReferenceEquality") // A change replaces the instance.
    boolean exist() {
        TopicPolicies current = rules.get().policies();
        if (current != policies) {
            policies = current;
            hasQuotas = current.all().stream().anyMatch(policy -> policy.quotaBytes() != null);
            accounts.clear();
        }
        return hasQuotas;
    }

    /** Charges a send to its topic, or returns a refusal if the quota is already reached. */
    @Nullable Refusal admit(TopicSettings topic, long bytes) {
        Account account = accounts.computeIfAbsent(topic.name(), _ -> open(topic));
        if (isReached(account.usedBytes, account.quotaBytes)) {
            return new Refusal(
                    Refusal.Reason.QUOTA_EXCEEDED,
                    "storage quota exceeded: topic %s retains %d of %d bytes in broker group %s. %s"
                            .formatted(
                                    topic.name(),
                                    account.usedBytes,
                                    account.quotaBytes,
                                    group,
                                    REMEDY));
        }
        account.usedBytes += bytes;
        return null;
    }

    private Account open(TopicSettings topic) {
        Account account = new Account();
        account.quotaBytes = policies.quotaBytes(topic.name());
        account.usedBytes = account.quotaBytes == 0 ? 0 : meter.bytes(topic);
        return account;
    }

    /** Makes the next send to each topic measure it again. */
    void expire() {
        accounts.clear();
    }

    static boolean isReached(Holding holding) {
        return isReached(holding.bytes(), holding.quotaBytes());
    }

    private static boolean isReached(long bytes, long quotaBytes) {
        return quotaBytes > 0 && bytes >= quotaBytes;
    }

    static void updateAlarms(List<Holding> holdings, GroupAlarms.Scope alarms) {
        List<ReplicaAlarm> all =
                holdings.stream().filter(Holding::isNearQuota).map(TopicQuotas::alarm).toList();
        for (String kind : List.of(NEAR, REACHED)) {
            alarms.replace(kind, all.stream().filter(alarm -> alarm.kind().equals(kind)).toList());
        }
    }

    private static ReplicaAlarm alarm(Holding topic) {
        long percent = 100 * topic.bytes() / topic.quotaBytes();
        return new ReplicaAlarm(
                isReached(topic) ? REACHED : NEAR,
                topic.name(),
                percent,
                "Topic %s uses %d %% of its storage quota of %d bytes. %s"
                        .formatted(topic.name(), percent, topic.quotaBytes(), REMEDY));
    }
}
