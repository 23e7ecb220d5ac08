package io.waystation.management.cluster.config;

import io.waystation.client.LossConsent;
import io.waystation.client.UnreadMessages;
import io.waystation.client.WaystationException;
import io.waystation.internal.call.RetentionCalls;
import io.waystation.management.ClientErrors;
import io.waystation.management.core.connect.Cluster;
import io.waystation.spi.text.Text;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Asks the masters which unread messages lower retention limits would delete. Not thread-safe. */
public final class LimitChanges {
    private static final Pattern OPTION =
            Pattern.compile("group\\.(.+)\\.(retention(Hours|Bytes))");
    private static final Pattern SETTING =
            Pattern.compile("broker\\.retention\\.(hours|bytes|diskPercent)");

    private final Cluster cluster;
    private final Map<String, String> settings = new TreeMap<>();
    private final Map<String, Map<String, String>> optionsByGroup = new TreeMap<>();

    public LimitChanges(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Adds the change of a group option or a setting, unless it cannot lower a limit. */
    public void add(String key, String before, String after) {
        Matcher option = OPTION.matcher(key);
        // Without the option, the group follows the setting, which may be lower.
        if (option.matches() && (after.isEmpty() || isLower(before, after))) {
            optionsByGroup
                    .computeIfAbsent(option.group(1), _ -> new TreeMap<>())
                    .put(option.group(2), after);
        } else if (SETTING.matcher(key).matches() && isLower(before, after)) {
            settings.put(key, after);
        }
    }

    /** Returns whether a limit falls. One that is 0 or empty is no limit. */
    private static boolean isLower(String before, String after) {
        return limit(after) < limit(before);
    }

    private static long limit(String text) {
        return text.matches("[1-9][0-9]{0,17}") ? Long.parseLong(text) : Long.MAX_VALUE;
    }

    /** Refuses the changes if they delete unread messages at once, unless that is accepted. */
    public void require(boolean acceptsLoss) {
        LossConsent.of(acceptsLoss).require(this::unread);
    }

    /** Returns the sentence about these messages for a preview, if there are any. */
    public List<Text> effects() {
        UnreadMessages unread = unread();
        return unread.isEmpty()
                ? List.of()
                : List.of(ClientErrors.text(LossConsent.of(false).describe(unread)));
    }

    private UnreadMessages unread() {
        Set<String> groups = optionsByGroup.keySet();
        try {
            groups = settings.isEmpty() ? groups : cluster.brokerGroups().routes().keySet();
        } catch (WaystationException e) {
            return UnreadMessages.of("*", -1);
        }
        return groups.stream().map(this::unread).reduce(UnreadMessages.NONE, UnreadMessages::plus);
    }

    private UnreadMessages unread(String group) {
        try {
            RetentionCalls.Loss loss =
                    cluster.callMaster(
                            group,
                            RetentionCalls.PREVIEW_LIMITS,
                            new RetentionCalls.Limits(
                                    optionsByGroup.getOrDefault(group, settings)));
            return UnreadMessages.of(group + ": " + loss.backlogs(), loss.messages());
        } catch (WaystationException e) {
            // The group has no master, or one that does not know the request.
            return UnreadMessages.of(group, -1);
        }
    }
}
