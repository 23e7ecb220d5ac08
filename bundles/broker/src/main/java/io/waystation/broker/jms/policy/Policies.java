package io.waystation.broker.jms.policy;

import io.waystation.broker.jms.store.Rows;
import io.waystation.broker.jms.store.Table;
import io.waystation.wire.CodedMessage;
import io.waystation.wire.jms.AddressPattern;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.JmsError;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.jms.JmsSetting;
import io.waystation.wire.jms.PolicyRules;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * The stored policies. Each setting of a destination comes from the destination itself, or else
 * from the most specific matching policy that sets it, or else from the setting's default.
 */
public final class Policies {
    /** The queue of {@link JmsProtocol#EXPIRY_QUEUE}. */
    public static final JmsAddress EXPIRED = JmsAddress.queue(JmsProtocol.EXPIRY_QUEUE);

    /** The default {@code bytesMax} of that queue, which nobody may ever consume. */
    private static final long EXPIRED_BYTES_MAX = 1L << 30;

    private final Rows rows;
    private final NavigableMap<AddressPattern, Stored> byPattern = new TreeMap<>();
    private long version;

    private record Stored(long id, Policy policy) {}

    /**
     * The effective value of a setting.
     *
     * @param source a constant such as {@link JmsSetting#SOURCE_POLICY}
     * @param pattern the pattern of the policy that sets the value, or empty
     */
    public record Effective(JmsSetting setting, Object value, String source, String pattern) {}

    /** Loads the policies from the stored rows. */
    public Policies(Rows rows) {
        this.rows = rows;
        rows.forEach(
                Table.POLICY.key(),
                row -> {
                    Policy policy = Policy.read(row);
                    byPattern.put(policy.pattern(), new Stored(row.keyPart(0), policy));
                });
    }

    /** Returns a number that changes with the policies, for caches of effective settings. */
    public long version() {
        return version;
    }

    /** Returns all policies, the most specific pattern first. */
    public List<Policy> all() {
        return byPattern.values().stream().map(Stored::policy).toList();
    }

    /** Creates a policy, or replaces the one with the same pattern. */
    public void put(Policy policy) {
        Stored replaced = byPattern.get(policy.pattern());
        if (replaced == null && byPattern.size() >= PolicyRules.POLICIES_MAX) {
            throw JmsError.LIMIT_EXCEEDED.exception(
                    "Policy '%s' was not saved: the broker allows at most %d policies"
                            .formatted(policy.pattern(), PolicyRules.POLICIES_MAX));
        }
        long id = replaced == null ? rows.nextId() : replaced.id;
        rows.put(Table.POLICY.key(id), policy.toRow());
        byPattern.put(policy.pattern(), new Stored(id, policy));
        version++;
    }

    public void delete(String pattern) {
        Stored stored = byPattern.remove(AddressPattern.parse(pattern));
        if (stored == null) {
            throw JmsError.INVALID_DESTINATION.exception(
                    CodedMessage.of("JMS_NO_POLICY", "Policy '{0}' does not exist", pattern));
        }
        rows.delete(Table.POLICY.key(stored.id));
        version++;
    }

    /**
     * Returns whether a policy or the default sends messages to a queue of this name.
     *
     * @param target {@link JmsSetting#DEAD_LETTER_QUEUE} or {@link JmsSetting#EXPIRY_QUEUE}
     */
    public boolean isTarget(JmsSetting target, String queue) {
        return queue.equals(target.defaultValue())
                || byPattern.values().stream()
                        .anyMatch(stored -> stored.policy.sendsTo(target, queue));
    }

    /** Returns the effective value of every setting, in the order of {@link JmsSetting}. */
    public List<Effective> effective(JmsAddress address, OwnSettings own) {
        List<Policy> matching =
                byPattern.values().stream()
                        .map(Stored::policy)
                        .filter(policy ->
                                policy.pattern().matches(address.isQueue(), address.name()))
                        .toList();
        List<Effective> all = new ArrayList<>();
        for (JmsSetting setting : JmsSetting.values()) {
            all.add(resolve(setting, address, own.values(), matching));
        }
        return all;
    }

    private static Effective resolve(
            JmsSetting setting,
            JmsAddress address,
            Map<JmsSetting, Object> own,
            List<Policy> matching) {
        Object ownValue = own.get(setting);
        if (ownValue != null) {
            return new Effective(setting, ownValue, JmsSetting.SOURCE_DESTINATION, "");
        }
        for (Policy policy : matching) {
            Object value = expand(policy.values().get(setting), address);
            if (value != null) {
                return new Effective(
                        setting, value, JmsSetting.SOURCE_POLICY, policy.pattern().text());
            }
        }
        Object builtIn =
                setting == JmsSetting.BYTES_MAX && address.equals(EXPIRED)
                        ? EXPIRED_BYTES_MAX
                        : setting.defaultValue();
        return new Effective(setting, builtIn, JmsSetting.SOURCE_DEFAULT, "");
    }

    /**
     * Fills in a queue name template. It does not apply to temporary destinations, each of which
     * would leave a permanent queue behind.
     */
    private static @Nullable Object expand(@Nullable Object value, JmsAddress address) {
        if (!(value instanceof String template && template.contains(JmsSetting.NAME_PLACEHOLDER))) {
            return value;
        }
        if (address.isTemporary()) {
            return null;
        }
        String name = template.replace(JmsSetting.NAME_PLACEHOLDER, address.name());
        return JmsAddress.isValidName(name) ? name : JmsProtocol.DEAD_LETTER_QUEUE;
    }
}
