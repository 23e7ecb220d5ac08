package io.waystation.system.client;

/** One queue of a topic. */
public record QueueRef(String topic, String broker, int id) implements Comparable<QueueRef> {

    @Override
    public int compareTo(QueueRef other) {
        int byTopic = topic.compareTo(other.topic);
        int byBroker = byTopic != 0 ? byTopic : broker.compareTo(other.broker);
        return byBroker != 0 ? byBroker : Integer.compare(id, other.id);
    }
}
