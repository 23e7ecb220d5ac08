package io.waystation.importer;

import io.waystation.importer.ImportReport.Kind;
import io.waystation.wire.body.RetryDelays;
import io.waystation.wire.body.SubscriptionGroupConfig;
import io.waystation.wire.body.TopicConfig;

import java.util.Map;

/** A setting, topic, consumer group or user to import. Immutable. */
public sealed interface ImportItem {

    Kind kind();

    String name();

    /** Describes the item for the report, without secrets. */
    String detail();

    /** Returns whether another item of this kind and name has the same properties. */
    default boolean matches(ImportItem other) {
        return detail().equals(other.detail());
    }

    /**
     * A node setting to import.
     *
     * @param name the setting's key in RocketMQ
     */
    record NodeSetting(String name, String key, String value) implements ImportItem {
        @Override
        public Kind kind() {
            return Kind.SETTING;
        }

        @Override
        public String detail() {
            return key + " = " + value;
        }
    }

    record Topic(TopicConfig config) implements ImportItem {
        @Override
        public Kind kind() {
            return Kind.TOPIC;
        }

        @Override
        public String name() {
            return config.topicName();
        }

        @Override
        public String detail() {
            String type = config.attributes().get(TopicConfig.MESSAGE_TYPE);
            return "%s read and %s write queues, perm %s"
                            .formatted(
                                    config.readQueueNums(), config.writeQueueNums(), config.perm())
                    + (config.order() ? ", ordered" : "")
                    + (type == null ? "" : ", " + type);
        }
    }

    record Group(SubscriptionGroupConfig config) implements ImportItem {
        @Override
        public Kind kind() {
            return Kind.GROUP;
        }

        @Override
        public String name() {
            return config.groupName();
        }

        @Override
        public String detail() {
            return config.retryMaxTimes()
                    + " retries"
                    + (config.retryQueueNums() > 1
                            ? " in " + config.retryQueueNums() + " queues"
                            : "")
                    + (config.retryDelaysMs().isEmpty()
                            ? ""
                            : " after " + RetryDelays.format(config.retryDelaysMs()))
                    + (config.consumeEnable() ? "" : ", disabled")
                    + (config.consumeMessageOrderly() ? ", ordered" : "")
                    + (config.consumeBroadcastEnable() ? "" : ", no broadcasting")
                    + (config.notifyConsumerIdsChangedEnable()
                            ? ""
                            : ", no membership notifications");
        }
    }

    /**
     * A client user to import.
     *
     * @param name the user's access key
     */
    record User(
            String name,
            String secretKey,
            boolean administrator,
            Map<String, String> topics,
            Map<String, String> groups)
            implements ImportItem {
        @Override
        public Kind kind() {
            return Kind.USER;
        }

        @Override
        public String detail() {
            return administrator ? "administrator" : "topics " + topics + ", groups " + groups;
        }

        @Override
        public boolean matches(ImportItem other) {
            return equals(other);
        }

        @Override
        public String toString() {
            return name + ": " + detail();
        }
    }
}
