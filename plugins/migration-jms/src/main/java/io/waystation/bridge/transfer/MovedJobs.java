package io.waystation.bridge.transfer;

import io.waystation.bridge.config.Bridge;
import io.waystation.bridge.home.HomeDestinations;
import io.waystation.bridge.home.HomeLink;
import io.waystation.bridge.home.StateRecord;
import io.waystation.bridge.vendor.JobScheduler;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsField;
import io.waystation.wire.jms.JmsFields;
import io.waystation.wire.jms.JmsOperation;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

import javax.jms.JMSException;
import javax.jms.Message;

/**
 * The jobs that are stored in Waystation, but may yet fire at their remote broker. Its bridges
 * share one queue of these records, because any of them can meet a copy of the fired message. A job
 * is named by its {@linkplain JobScheduler#identityOf identity}. Thread-safe.
 */
record MovedJobs(HomeDestinations home, JmsAddress queue) {
    MovedJobs(HomeDestinations home, Bridge bridge) {
        this(home, JmsAddress.queue("waystation." + bridge.broker() + ".jobs"));
    }

    /** Returns the record to store together with a job's message. */
    byte[] envelope(String job) {
        return new StateRecord(job, "job", List.of()).envelope(queue).encode();
    }

    boolean contains(String job) {
        return home.contains(queue, Marks.selectId(job));
    }

    /** Returns whether a message comes from one of these jobs. */
    boolean hasFired(Message message) throws JMSException {
        // Applications copy the property, but only the job's own message has its producer.
        return message.getObjectProperty(JobScheduler.JOB_ID) instanceof String job
                && job.contains(":")
                && String.valueOf(message.getJMSMessageID())
                        .startsWith(job.substring(0, job.lastIndexOf(':') + 1))
                && contains(JobScheduler.identityOf(message));
    }

    /** Deletes the record of a job that was removed before it could fire. */
    void forget(String job) {
        HomeLink link = home.link();
        Queue<Long> deliveries = new ConcurrentLinkedQueue<>();
        long consumer =
                link.consume(
                        new JmsFields()
                                .with(JmsField.DESTINATION, queue)
                                .with(JmsField.SELECTOR, Marks.selectId(job)),
                        each -> deliveries.add(each.get(JmsField.DELIVERY_ID)));
        link.drain(consumer, 1, Lane.BATCH_BYTES);
        long[] ids = deliveries.stream().mapToLong(Long::longValue).toArray();
        link.post(JmsOperation.ACKNOWLEDGE, new JmsFields().with(JmsField.DELIVERY_IDS, ids));
        link.closeConsumer(consumer);
    }
}
