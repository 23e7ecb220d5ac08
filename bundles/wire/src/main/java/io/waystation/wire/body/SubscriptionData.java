package io.waystation.wire.body;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Collectors;

/** A consumer's subscription to a topic, with its filter expression. */
public final class SubscriptionData {

    public static final String ALL = "*";
    public static final String TAG = "TAG";
    public static final String SQL92 = "SQL92";

    private static final int TAGS_MAX = 1024;

    private final String topic;
    private final String expression;
    private final String expressionType;
    private final List<String> tags;
    private final List<Integer> tagHashes;
    private final long version;

    private SubscriptionData(
            String topic,
            String expression,
            String expressionType,
            List<String> tags,
            List<Integer> tagHashes,
            long version) {
        this.topic = topic;
        this.expression = expression;
        // Default to a tag filter, because the Go client leaves the expression type empty by
        // default.
        this.expressionType = expressionType.isEmpty() ? TAG : expressionType;
        this.tags = Collections.unmodifiableList(tags);
        this.tagHashes = Collections.unmodifiableList(tagHashes);
        this.version = version;
    }

    /**
     * Creates a subscription from its filter expression.
     *
     * @param expression for TAG: {@code *}, empty, or {@code A || B}
     * @throws BodyException if the expression has no tags or too many
     */
    public static SubscriptionData of(
            String topic, String expression, String expressionType, long version) {
        List<String> tags = new ArrayList<>();
        List<Integer> hashes = new ArrayList<>();
        boolean all = expression.isEmpty() || expression.equals(ALL);
        if ((expressionType.isEmpty() || expressionType.equals(TAG)) && !all) {
            for (String part : expression.split("\\|\\|", TAGS_MAX + 1)) {
                String tag = part.trim();
                if (!tag.isEmpty() && !tags.contains(tag)) {
                    tags.add(tag);
                    hashes.add(tag.hashCode());
                }
            }
            if (tags.isEmpty() || tags.size() > TAGS_MAX) {
                throw new BodyException("a tag expression must have 1 to " + TAGS_MAX + " tags");
            }
        }
        String normalized = expression.isEmpty() ? ALL : expression;
        return new SubscriptionData(topic, normalized, expressionType, tags, hashes, version);
    }

    static SubscriptionData decode(JsonObject in) {
        List<String> tags = in.texts("tagsSet");
        // Recompute the hashes from the tags, because those that the C++ and Go clients send can
        // differ from Java's.
        List<Integer> hashes =
                tags.isEmpty()
                        ? in.ints("codeSet")
                        : tags.stream().map(String::hashCode).collect(Collectors.toList());
        return new SubscriptionData(
                in.requiredText("topic"),
                in.text("subString", ALL),
                in.text("expressionType", TAG),
                tags,
                hashes,
                in.longValue("subVersion", 0));
    }

    /**
     * Encodes the response body of QUERY_SUBSCRIPTION_BY_CONSUMER.
     *
     * @param subscription null if the group has no subscription or no connected member
     */
    public static byte[] encodeAnswer(
            String group, String topic, @Nullable SubscriptionData subscription) {
        return JsonWriter.object(out -> {
            out.field("group", group).field("topic", topic);
            if (subscription != null) {
                out.object("subscriptionData", subscription::write);
            }
        });
    }

    void write(JsonWriter out) {
        out.field("classFilterMode", false)
                .ints("codeSet", tagHashes)
                .field("expressionType", expressionType)
                .field("subString", expression)
                .field("subVersion", version)
                .texts("tagsSet", tags)
                .field("topic", topic);
    }

    public String topic() {
        return topic;
    }

    public String expression() {
        return expression;
    }

    /** Returns the type of the filter expression, TAG or SQL92. */
    public String expressionType() {
        return expressionType;
    }

    public List<String> tags() {
        return tags;
    }

    /** Returns the {@link String#hashCode} of each tag; empty if there is no tag filter. */
    public List<Integer> tagHashes() {
        return tagHashes;
    }

    /**
     * Returns the subscription's version, which the client increases each time it changes the
     * subscription.
     */
    public long version() {
        return version;
    }
}
