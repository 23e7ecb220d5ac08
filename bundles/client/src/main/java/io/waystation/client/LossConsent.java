package io.waystation.client;

import io.waystation.wire.CodedMessage;

import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Says whether a change may delete, hide or skip unread messages. The client, the commands, the
 * HTTP API and the console all decide that here (docs/design/storage.md#consent-to-a-loss).
 * Immutable.
 */
public final class LossConsent {
    /** The code of the refusal. */
    public static final String REFUSAL = "LOSS_NOT_ACCEPTED";

    private final boolean isGiven;
    private final Predicate<String> mayName;

    private LossConsent(boolean isGiven, Predicate<String> mayName) {
        this.isGiven = isGiven;
        this.mayName = mayName;
    }

    public static LossConsent of(boolean isGiven) {
        return new LossConsent(isGiven, group -> true);
    }

    /** Returns a copy whose refusals name only the consumer groups that pass a test. */
    public LossConsent naming(Predicate<String> consumerGroups) {
        return new LossConsent(isGiven, consumerGroups);
    }

    boolean isGiven() {
        return isGiven;
    }

    /**
     * Checks a change before it is made. With consent, it counts nothing.
     *
     * @throws WaystationException ({@code REFUSED}) without consent, if the change affects unread
     *     messages or if that is unknown
     */
    public void require(Supplier<UnreadMessages> affected) {
        UnreadMessages unread = isGiven ? UnreadMessages.NONE : affected.get();
        if (!unread.isEmpty()) {
            throw new WaystationException(
                    Failure.REFUSED,
                    CodedMessage.of(
                            "LOSS_NOT_ACCEPTED",
                            "{0} Nothing was changed. To accept that, add --yes to the command, or"
                                    + " acceptLoss to the request",
                            describe(unread)));
        }
    }

    /** Returns the sentence with which a refusal starts, or an empty message if there is none. */
    public CodedMessage describe(UnreadMessages unread) {
        return unread.describe(mayName);
    }
}
