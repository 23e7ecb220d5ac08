package io.waystation.benchmark;

import io.waystation.benchmark.load.SendLoad;
import io.waystation.system.server.MessageServer;

import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;

import java.util.concurrent.locks.LockSupport;

/** Measures a server's startup time as seen by a client that is already running. */
final class FirstSend {
    private static final int TIMEOUT_MS = 500;
    private static final double START_TIMEOUT_SECONDS = 120;
    private static final long RETRY_INTERVAL_NS = 2_000_000;

    private FirstSend() {}

    /**
     * Starts the server and returns the seconds until the producer, which retries continuously,
     * gets its first acknowledgement.
     */
    static double seconds(MessageServer server, DefaultMQProducer producer) {
        long startNs = System.nanoTime();
        Thread starter = Thread.ofPlatform().start(server::start);
        try {
            while (!sendOne(producer)) {
                if ((System.nanoTime() - startNs) / 1e9 > START_TIMEOUT_SECONDS) {
                    throw new IllegalStateException("no send acknowledged\n" + server.logTail());
                }
                LockSupport.parkNanos(RETRY_INTERVAL_NS);
            }
            double seconds = (System.nanoTime() - startNs) / 1e9;
            starter.join();
            return seconds;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private static boolean sendOne(DefaultMQProducer producer) {
        try {
            Message message = new Message("T-first", new byte[SendLoad.BODY_BYTES]);
            return producer.send(message, TIMEOUT_MS).getSendStatus() == SendStatus.SEND_OK;
        } catch (Exception notUpYet) {
            return false;
        }
    }
}
