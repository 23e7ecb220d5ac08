package io.waystation.jms.destination;

import javax.jms.Topic;

/** A topic; applications may configure it as a bean. Immutable. */
public final class WaystationTopic extends WaystationDestination implements Topic {

    private static final long serialVersionUID = 1L;

    public WaystationTopic(String name) {
        super(name);
    }

    @Override
    public String getTopicName() {
        return name;
    }
}
