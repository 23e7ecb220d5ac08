package io.waystation.management.messaging.definitions;

import io.waystation.management.Rejection;
import io.waystation.management.security.quota.Quota;
import io.waystation.management.security.quota.Quotas;
import io.waystation.spi.text.Text;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The quotas. A quota's kind, name and topic identify it. */
final class QuotaSection implements Section {
    private static final Quota NONE = new Quota(Quota.Kind.SEND, "", "", 0, 0, 0);

    private final Quotas quotas;
    private final Map<String, Quota> existing = new TreeMap<>();
    private int added;

    QuotaSection(Quotas quotas) {
        this.quotas = quotas;
        quotas.configured().forEach(quota -> existing.put(quota.key(), quota));
    }

    @Override
    public Stream<Map<String, Object>> export() {
        return existing.values().stream().map(QuotaSection::entry);
    }

    private static Map<String, Object> entry(Quota quota) {
        Map<String, Object> entry =
                Section.named(quota.name(), Map.of("kind", quota.kind().name()));
        entry.put("topic", quota.topic());
        entry.putAll(settings(quota));
        return entry;
    }

    private static Map<String, Object> settings(Quota quota) {
        return new TreeMap<>(
                Map.of(
                        "messagesPerSecond",
                        quota.messagesPerSecond(),
                        "backlogMessages",
                        quota.backlogMessages(),
                        "delaySeconds",
                        quota.delaySeconds()));
    }

    @Override
    public Step plan(Fields entry) {
        entry.allowOnly(entry(NONE).keySet());
        Quota.Kind kind =
                Stream.of(Quota.Kind.values())
                        .filter(each -> each.name().equalsIgnoreCase(entry.text("kind")))
                        .findFirst()
                        .orElseThrow(() ->
                                entry.error(
                                        "kind",
                                        Text.of("QUOTA_KIND", "kind must be SEND or CONSUME")));
        String name = entry.text(NAME);
        String topic = entry.text("topic");
        Quota seen = existing.get(Quota.key(kind, name, topic));
        Quota base = Objects.requireNonNullElse(seen, NONE);
        int rate = entry.number("messagesPerSecond", 0, Quota.VALUE_MAX, base.messagesPerSecond());
        int backlog = entry.number("backlogMessages", 0, Quota.VALUE_MAX, base.backlogMessages());
        int delay = entry.number("delaySeconds", 0, Quota.VALUE_MAX, base.delaySeconds());
        Quota desired = new Quota(kind, name, topic, rate, backlog, delay);
        desired.check();
        if (seen == null && existing.size() + ++added > Quotas.QUOTAS_MAX) {
            throw entry.error(NAME, Rejection.TOO_MANY_QUOTAS.text(Quotas.QUOTAS_MAX));
        }
        return new Step(
                desired.key(),
                seen == null ? null : settings(seen),
                settings(desired),
                Text.EMPTY,
                () -> quotas.put(kind, name, topic, rate, backlog, delay));
    }
}
