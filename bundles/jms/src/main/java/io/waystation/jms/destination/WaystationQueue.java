package io.waystation.jms.destination;

import javax.jms.Queue;

/** A queue; applications may configure it as a bean. Immutable. */
public final class WaystationQueue extends WaystationDestination implements Queue {

    private static final long serialVersionUID = 1L;

    public WaystationQueue(String name) {
        super(name);
    }

    @Override
    public String getQueueName() {
        return name;
    }
}
