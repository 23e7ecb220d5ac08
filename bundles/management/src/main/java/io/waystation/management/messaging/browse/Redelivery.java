package io.waystation.management.messaging.browse;

import io.waystation.internal.call.DeadLetterCalls.Outcome;
import io.waystation.spi.text.Text;

import java.util.List;

/**
 * The preview or the result of a redelivery of dead letters.
 *
 * @param selected the number of selected dead letters
 * @param repeated how many of them were already processed, and are left out unless the selection
 *     includes those
 * @param outcomes what happens to them. A preview covers only the first ones of a large selection,
 *     and a stopped run only those that it has processed
 * @param obstacle why the group cannot receive them; empty if it can
 */
public record Redelivery(long selected, long repeated, List<Outcome> outcomes, Text obstacle) {

    /** Returns the number of dead letters that the outcomes cover. */
    public long examined() {
        return outcomes.stream().mapToLong(Outcome::messages).sum();
    }

    /** Returns the number of dead letters that reach the group. */
    public long redelivered() {
        return outcomes.stream()
                .filter(outcome -> outcome.route().delivers())
                .mapToLong(Outcome::messages)
                .sum();
    }
}
