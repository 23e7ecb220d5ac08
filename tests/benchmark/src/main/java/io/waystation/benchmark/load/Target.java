package io.waystation.benchmark.load;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * What a driver connects to, and how.
 *
 * @param address name servers, a gRPC endpoint or Artemis's URL
 * @param authority the certificate to trust, or null for plaintext
 * @param hasAccessControl whether to connect as {@link #USER}
 * @param pullBatchSize that of RocketMQ's push consumer
 */
public record Target(
        String address,
        @Nullable Path authority,
        boolean hasAccessControl,
        int pullBatchSize,
        JmsOptions jms) {
    public static final String USER = "application";
    public static final String SECRET = UUID.randomUUID().toString();

    /**
     * The options of the queue clients.
     *
     * @param connections of the sessions in {@code DUPS_OK} and {@code AUTO_8}
     * @param listeners in {@code LISTENERS}
     * @param depth the waiting messages in {@code REPLY}
     * @param url further options of the connection URL, joined by {@code &}; may be empty
     * @param queues gives the address of a queue that no other client or body size uses
     * @param hasTransactions false for RabbitMQ, which has none in AMQP 1.0
     */
    public record JmsOptions(
            int connections,
            int listeners,
            int depth,
            String url,
            Bodies bodies,
            UnaryOperator<String> queues,
            boolean hasTransactions) {
        public static final JmsOptions NONE =
                new JmsOptions(1, 1, 0, "", Bodies.ONE_KIB, name -> name, true);
    }
}
