package io.waystation.internal.settings.catalog;

import io.waystation.internal.log.MessageLimits;
import io.waystation.spi.settings.Setting;
import io.waystation.spi.settings.ValueType.Flag;
import io.waystation.spi.settings.ValueType.OptionalWhole;
import io.waystation.spi.settings.ValueType.Times;
import io.waystation.spi.settings.ValueType.Whole;

import java.util.List;

/** The settings for topics, consumer groups, scheduled messages and transactions. */
final class MessagingSettings {

    static final List<Setting> ALL =
            List.of(
                    Setting.node(
                            "broker.autoCreateTopic",
                            new Flag(),
                            true,
                            "Whether the first send to an unknown topic creates it."),
                    Setting.node(
                            "broker.defaultQueues",
                            new Whole(1, 1024),
                            4,
                            "Maximum number of queues of an automatically created topic."),
                    Setting.node(
                            "broker.autoCreateGroup",
                            new Flag(),
                            true,
                            "Whether the first consumer of an unknown consumer group creates it. If"
                                + " false, the group receives no messages until it is created."),
                    Setting.node(
                            "broker.message.bytesMax",
                            new Whole(1024, MessageLimits.BODY_BYTES_MAX),
                            MessageLimits.BODY_BYTES_DEFAULT,
                            "Maximum size of a message body, or of a batch, after the client's"
                                    + " compression. Raise the"
                                    + " producers' own limit too."),
                    Setting.node(
                            "broker.delay.levels",
                            new Times(),
                            "1s 5s 10s 30s 1m 2m 3m 4m 5m 6m 7m 8m 9m 10m 20m 30m 1h 2h",
                            "Delays of delay levels 1, 2 and so on. A higher level uses the last"
                                + " delay. Consumer retries start at level 3 and advance one level"
                                + " per attempt."),
                    Setting.node(
                            "broker.timer.daysMax",
                            new Whole(0, 36_500),
                            3_650,
                            "Maximum number of days by which a message can be scheduled ahead."),
                    Setting.node(
                            "broker.transaction.timeoutMs",
                            new Whole(100, 86_400_000),
                            6_000,
                            "Time before the broker first checks an open transaction with its"
                                    + " producer, unless the half message specifies another."),
                    Setting.node(
                            "broker.transaction.checkIntervalMs",
                            new Whole(100, 86_400_000),
                            30_000,
                            "Interval between the checks of an open transaction. After 15 checks it"
                                    + " doubles with each one, up to 64 times this value, unless"
                                    + " broker.transaction.checksMax is set."),
                    Setting.node(
                            "broker.transaction.checksMax",
                            new OptionalWhole(new Whole(0, 1_000_000)),
                            "",
                            "Maximum number of transaction checks, after which the half message"
                                + " moves to the topic TRANS_CHECK_MAX_TIME_TOPIC. A check counts"
                                + " only if a member of the producer group is connected. If it is"
                                + " not set, the checks continue at growing intervals."),
                    Setting.node(
                            "broker.transaction.hoursMax",
                            new OptionalWhole(new Whole(1, 500_000)),
                            "",
                            "Age at which a half message moves to TRANS_CHECK_MAX_TIME_TOPIC even"
                                + " if no producer was available for a check. If it is not set, a"
                                + " transaction stays open at any age."));

    private MessagingSettings() {}
}
