package io.waystation.broker.group.settings;

import io.waystation.broker.group.batch.BatchPipeline;
import io.waystation.broker.group.command.CommandDispatcher;
import io.waystation.broker.group.command.Completion;
import io.waystation.broker.group.command.Refusal;
import io.waystation.broker.group.config.DataRules;
import io.waystation.broker.group.config.GroupSetup;
import io.waystation.broker.group.config.GroupSetup.Retention;
import io.waystation.broker.group.feature.GroupFeature;
import io.waystation.broker.group.format.EntryCodec;
import io.waystation.broker.group.format.JmsEntries;
import io.waystation.broker.group.format.StateKeys;
import io.waystation.broker.group.format.TopicSettings;
import io.waystation.broker.group.state.GroupState;
import io.waystation.internal.settings.data.DataSetting;
import io.waystation.internal.settings.data.DataSettings;
import io.waystation.internal.settings.data.TopicPolicy;
import io.waystation.internal.store.GroupStore;
import io.waystation.spi.log.BatchBuilder;
import io.waystation.spi.log.EntryKind;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The data settings in force on one replica. The master adopts the changes that {@link
 * DataSettings} proposes, and writes them to the log; the other replicas follow the log. Until the
 * log can hold them, every replica derives them from the settings files. Confined to the group's
 * executor, except where noted.
 */
public final class GroupSettings implements GroupFeature {
    private static final Logger LOG = LoggerFactory.getLogger(GroupSettings.class);

    /** The limits that are safe whatever a node's file says. */
    private static final Retention SAFE = new Retention(0, 0, Retention.CONSUMED_ONLY);

    private final GroupSetup setup;
    private final Parts parts;
    private final CommandDispatcher dispatcher;
    private volatile @Nullable DataSettings source;
    private volatile Runnable listener = () -> {};
    private volatile BooleanSupplier isRestoring = () -> false;
    private volatile DataRules rules;
    private volatile StoredSettings inForce = new StoredSettings(Map.of());
    private volatile PolicySettings policies = new PolicySettings(Map.of());
    private @Nullable Map<String, String> options;
    private @Nullable StoredSettings uncommitted;
    private boolean isWriter;
    private boolean isNew;
    private boolean awaitsNodes;

    /** The values that an operator has confirmed while the log had none. */
    private Map<String, DataSetting> confirmed = Map.of();

    /**
     * The components of the group that the settings depend on.
     *
     * @param options supplies the group's options, or null until the controller has sent them
     */
    public record Parts(
            GroupState state,
            GroupStore store,
            BatchPipeline pipeline,
            Supplier<@Nullable Map<String, String>> options) {}

    public GroupSettings(GroupSetup setup, Parts parts, CommandDispatcher dispatcher) {
        this.setup = setup;
        this.parts = parts;
        this.dispatcher = dispatcher;
        rules =
                new DataRules(
                        setup.topics(),
                        setup.retention(),
                        setup.pending(),
                        DataRules.DEFAULT.policies());
    }

    /**
     * Replaces the fixed rules of the {@link GroupSetup}. Thread-safe; call it before a strategy is
     * attached.
     *
     * @param onChange called on the group's executor after the rules have changed
     */
    public void follow(DataSettings settings, Runnable onChange) {
        use(
                stored().orElseGet(() ->
                        new StoredSettings(
                                settings.seed(setup.group(), setup.members(), false).values())));
        listener = onChange;
        source = settings;
    }

    /**
     * Keeps the log's group options while the controller lacks those of a restored backup.
     * Thread-safe; call it before a strategy is attached.
     */
    public void keepOptionsWhile(BooleanSupplier isRestoring) {
        this.isRestoring = isRestoring;
    }

    /** Returns the rules in force. Thread-safe. */
    public DataRules rules() {
        return rules;
    }

    /** Returns the values in force and those in the log. Thread-safe. */
    public DataSettings.ReplicaSettings report() {
        return new DataSettings.ReplicaSettings(
                inForce.values(), stored().map(StoredSettings::values).orElse(Map.of()));
    }

    /** Returns the limits to enforce. Options that are still unknown may raise the age and size. */
    public Retention retention() {
        return options == null ? rules.retention().diskLimitOnly() : rules.retention();
    }

    /** Returns the limits that would apply if some settings or group options had these values. */
    public Retention retentionWith(Map<String, String> changes) {
        Map<String, DataSetting> values = new TreeMap<>(inForce.values());
        changes.forEach((key, value) -> values.put(key, new DataSetting(value, 0, "", true)));
        return inForce.with(values).rules().retention();
    }

    /** Returns what protects messages from {@link #retention}, if anything does. */
    public Optional<LimitHold> hold() {
        if (awaitsNodes) {
            Retention safe = SAFE.with(Objects.requireNonNullElse(options, Map.of()));
            return Optional.of(new LimitHold(safe.looser(retention()), Long.MAX_VALUE, true));
        }
        return inForce.heldPosition() > parts.store.trimmedPosition()
                ? Optional.of(
                        new LimitHold(
                                inForce.heldLimits().looser(retention()),
                                inForce.heldPosition(),
                                false))
                : Optional.empty();
    }

    /** Returns the topic policies in force. */
    public PolicySettings policies() {
        return policies;
    }

    /** Returns why a version of some policies cannot be set, or null if it can. */
    public @Nullable Refusal refusalOf(List<TopicPolicy> changes, long version) {
        if (source != null && latest().isEmpty()) {
            return new Refusal(
                    Refusal.Reason.INVALID,
                    "the group still waits for the settings of its nodes; start them and retry");
        }
        if (changes.stream()
                .map(policy -> inForce.values().get(policy.key()))
                .anyMatch(current -> current != null && current.version() > version)) {
            return new Refusal(
                    Refusal.Reason.INVALID, "somebody else has just changed this policy");
        }
        int countMax = Math.max(TopicPolicy.COUNT_MAX, rules.policies().all().size());
        return policies.with(changes).rules().policies().all().size() > countMax
                ? new Refusal(
                        Refusal.Reason.INVALID,
                        "there can be "
                                + TopicPolicy.COUNT_MAX
                                + " policies; use a pattern, or delete one first")
                : null;
    }

    /** Writes policies that are not {@linkplain #refusalOf refused}. Call it within a command. */
    public void setPolicies(List<TopicPolicy> changes, long version, String origin) {
        StoredSettings current = latest().orElse(inForce);
        Map<String, DataSetting> values = new TreeMap<>(current.values());
        changes.forEach(policy ->
                values.put(policy.key(), new DataSetting(policy.text(), version, origin, true)));
        StoredSettings next = admit(current, current.with(values));
        write(next);
        tick();
    }

    /** Ends the {@link #hold}, and confirms the policies. Call it within a command. */
    public void confirm() {
        if (latest().isEmpty()) {
            confirmed = inForce.values();
        } else if (hold().isPresent() || !policies.isConfirmed()) {
            write(new StoredSettings(policies.confirmed().values()));
        }
        tick();
    }

    @Override
    public void start() {
        isWriter = true;
        isNew =
                parts.state.topics().isEmpty()
                        && !StateKeys.exists(parts.store.state(), JmsEntries.KEY_PREFIX);
        if (refresh()) {
            write(inForce);
        }
    }

    @Override
    public void stop(Refusal refusal) {
        isWriter = false;
        isNew = false;
    }

    @Override
    public void tick() {
        if (refresh()) {
            dispatcher.run(() -> write(inForce), refusal -> {});
        }
    }

    /** Updates the rules in force, and returns whether they should be written to the log. */
    private boolean refresh() {
        options = parts.options.get();
        Map<String, String> known = Objects.requireNonNullElse(options, Map.of());
        DataSettings settings = source;
        if (settings == null) {
            latest().ifPresent(this::use);
            rules =
                    new DataRules(
                            setup.topics(),
                            setup.retention().with(known),
                            setup.pending(),
                            rules.policies());
            return false;
        }
        StoredSettings logged = latest().orElse(null);
        if (logged == null) {
            seed(settings, known);
            return isWriter && !awaitsNodes && options != null;
        }
        awaitsNodes = false;
        use(isWriter ? updated(logged, settings) : logged);
        return !inForce.equals(logged);
    }

    private void seed(DataSettings settings, Map<String, String> document) {
        DataSettings.Seed seed = settings.seed(setup.group(), setup.members(), isNew);
        StoredSettings initial =
                new SettingsUpdate(new StoredSettings(seed.values()), Map.of())
                        .followOptions(document)
                        .finish(0, 0);
        StoredSettings next = updated(initial, settings);
        boolean isConfirmed = next.values().equals(confirmed);
        awaitsNodes = !seed.isComplete() && !isConfirmed;
        use(isConfirmed ? new StoredSettings(next.values()) : next);
    }

    private StoredSettings updated(StoredSettings current, DataSettings settings) {
        SettingsUpdate update = new SettingsUpdate(current, settings.changes(setup.group()));
        if (!settings.hasGroupOptions()) {
            update.dropHidingOptions();
        } else if (options != null && !isRestoring.getAsBoolean()) {
            update = update.followOptions(options);
        }
        return admit(
                current,
                update.finish(
                        parts.store.trimmedPosition(), parts.store.log().bounds().endPosition()));
    }

    private StoredSettings admit(StoredSettings current, StoredSettings next) {
        return next.equals(current)
                ? current
                : next.with(
                        new PolicySettings(current.values())
                                .admit(
                                        next.values(),
                                        parts.state
                                                .topicsWithUndeletable()
                                                .map(TopicSettings::name)));
    }

    private void use(StoredSettings next) {
        Map<String, DataSetting> before = inForce.values();
        inForce = next;
        if (next.values().equals(before)) {
            return;
        }
        next.values()
                .forEach((key, setting) -> {
                    DataSetting old = before.get(key);
                    if (old != null && !old.value().equals(setting.value())) {
                        LOG.info(
                                "Group {}: {} changed from '{}' to '{}' ({})",
                                setup.group(),
                                key,
                                old.value(),
                                setting.value(),
                                setting.origin());
                    }
                });
        policies = new PolicySettings(next.values());
        rules = policies.rules();
        listener.run();
    }

    private Optional<StoredSettings> latest() {
        return Optional.ofNullable(uncommitted).or(this::stored);
    }

    private Optional<StoredSettings> stored() {
        return Optional.ofNullable(parts.state.dataSettings()).map(StoredSettings::decode);
    }

    /** Appends an entry. If it is refused, the next tick derives it again. */
    private void write(StoredSettings next) {
        byte[] body = next.encode();
        BatchBuilder batch = parts.pipeline.open(body.length);
        batch.beginEntry(EntryKind.DATA_SETTINGS, EntryCodec.VERSION, body.length).put(body);
        batch.endEntry();
        uncommitted = next;
        parts.pipeline.completeAfterCommit(
                new Completion() {
                    @Override
                    public void committed() {
                        if (next.equals(uncommitted)) {
                            uncommitted = null;
                        }
                    }

                    @Override
                    public void refused(Refusal refusal) {
                        uncommitted = null;
                    }
                });
    }
}
