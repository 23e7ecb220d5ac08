package io.waystation.broker.jms.policy;

import io.waystation.wire.jms.JmsSetting;

import java.util.List;

/**
 * The effective value of each {@link JmsSetting} for one destination.
 *
 * @param isDeliveriesMaxSet whether an operator has set {@code deliveriesMax}
 */
public record DestinationSettings(
        long messagesMax,
        long bytesMax,
        long deliveriesMax,
        boolean isDeliveriesMaxSet,
        long redeliveryDelayMs,
        long backoffInitialMs,
        double backoffMultiplier,
        long backoffMaxMs,
        String deadLetterQueue,
        String expiryQueue,
        long blockTimeoutMs,
        String slowSubscriber,
        String slowDurableSubscriber,
        long subscriptionExpiryMs,
        long autoDeleteMs,
        long duplicateWindowMs,
        boolean ignoresPriority,
        boolean discardsExpiredNonPersistent) {

    /** Collects the result of {@link Policies#effective}. */
    public static DestinationSettings of(List<Policies.Effective> all) {
        return new DestinationSettings(
                (Long) value(all, JmsSetting.MESSAGES_MAX),
                (Long) value(all, JmsSetting.BYTES_MAX),
                (Long) value(all, JmsSetting.DELIVERIES_MAX),
                all.stream()
                        .anyMatch(each ->
                                each.setting() == JmsSetting.DELIVERIES_MAX
                                        && !each.source().equals(JmsSetting.SOURCE_DEFAULT)),
                (Long) value(all, JmsSetting.REDELIVERY_DELAY_MS),
                (Long) value(all, JmsSetting.BACKOFF_INITIAL_MS),
                (Double) value(all, JmsSetting.BACKOFF_MULTIPLIER),
                (Long) value(all, JmsSetting.BACKOFF_MAX_MS),
                (String) value(all, JmsSetting.DEAD_LETTER_QUEUE),
                (String) value(all, JmsSetting.EXPIRY_QUEUE),
                (Long) value(all, JmsSetting.BLOCK_TIMEOUT_MS),
                (String) value(all, JmsSetting.SLOW_SUBSCRIBER),
                (String) value(all, JmsSetting.SLOW_DURABLE_SUBSCRIBER),
                (Long) value(all, JmsSetting.SUBSCRIPTION_EXPIRY_MS),
                (Long) value(all, JmsSetting.AUTO_DELETE_MS),
                (Long) value(all, JmsSetting.DUPLICATE_WINDOW_MS),
                value(all, JmsSetting.MESSAGE_ORDER).equals(JmsSetting.ARRIVAL),
                value(all, JmsSetting.EXPIRED_NON_PERSISTENT).equals(JmsSetting.DISCARD));
    }

    /**
     * Returns the pause before the redelivery of a message that has failed the given number of
     * times. It is never shorter than the initial pause, even if another policy sets a lower
     * maximum.
     */
    public long backoffMs(int failures) {
        if (failures < 2 || backoffInitialMs == 0) {
            return 0;
        }
        double grownMs = backoffInitialMs * Math.pow(backoffMultiplier, failures - 2);
        return Math.max(backoffInitialMs, Math.min(backoffMaxMs, Math.round(grownMs)));
    }

    @SuppressWarnings("EnumOrdinal") // The list is in the order of the enum.
    private static Object value(List<Policies.Effective> all, JmsSetting setting) {
        return all.get(setting.ordinal()).value();
    }
}
