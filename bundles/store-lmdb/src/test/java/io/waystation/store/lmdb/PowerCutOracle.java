package io.waystation.store.lmdb;

import java.util.List;

/**
 * Derives from the events of a run what its store must contain if the power fails now. The events
 * are:
 *
 * <pre>
 * open INDEX            the recovered log ends at INDEX and is durable
 * append COUNT          COUNT frames are about to be appended
 * written INDEX         frames up to INDEX survive a process crash
 * durable INDEX         frames up to INDEX survive a power failure
 * truncate INDEX        frames after INDEX are about to be removed
 * truncated INDEX       the truncation is complete
 * reset INDEX POSITION  the log is about to be emptied and to restart there
 * resetted              the reset is complete
 * power cut             the power has failed
 * </pre>
 */
final class PowerCutOracle {
    private static final long NONE = -1;

    private final PowerCutScript script;
    private long durableIndex;
    private long writtenIndex;
    private long resetIndex = NONE;
    private long resetPosition = NONE;

    PowerCutOracle(long seed) {
        this(new PowerCutScript(seed));
    }

    private PowerCutOracle(PowerCutScript script) {
        this.script = script;
    }

    static PowerCutOracle of(long seed, List<String> events) {
        PowerCutOracle oracle = new PowerCutOracle(seed);
        events.forEach(oracle::onEvent);
        return oracle;
    }

    PowerCutOracle copy() {
        PowerCutOracle copy = new PowerCutOracle(script.copy());
        copy.durableIndex = durableIndex;
        copy.writtenIndex = writtenIndex;
        copy.resetIndex = resetIndex;
        copy.resetPosition = resetPosition;
        return copy;
    }

    void onEvent(String event) {
        String[] words = event.split(" ", -1);
        long number = words.length > 1 && !event.equals("power cut") ? Long.parseLong(words[1]) : 0;
        switch (words[0]) {
            case "open" -> open(number);
            case "append" -> script.next((int) number);
            case "written" -> writtenIndex = number;
            case "durable" -> durableIndex = number;
            case "truncate" -> lower(number);
            case "truncated" -> script.truncate(number);
            case "reset" -> {
                resetIndex = number;
                resetPosition = Long.parseLong(words[2]);
            }
            case "resetted" -> reset();
            case "power" -> writtenIndex = durableIndex;
            default -> throw new IllegalArgumentException(event);
        }
    }

    private void open(long lastIndex) {
        long least = Math.max(durableIndex, writtenIndex);
        if (lastIndex < least || lastIndex > script.lastIndex()) {
            throw new AssertionError(
                    "ends at %d, not between %d and %d"
                            .formatted(lastIndex, least, script.lastIndex()));
        }
        script.truncate(lastIndex);
        durableIndex = lastIndex;
        writtenIndex = lastIndex;
    }

    private void lower(long index) {
        durableIndex = Math.min(durableIndex, index);
        writtenIndex = Math.min(writtenIndex, index);
    }

    /** Records that the pending reset of the log has taken effect. */
    void reset() {
        script.reset(resetIndex, resetPosition);
        durableIndex = resetIndex - 1;
        writtenIndex = durableIndex;
        resetIndex = NONE;
        resetPosition = NONE;
    }

    /**
     * Returns whether a pending reset restarts the log at the given position. If the recovered log
     * ends at that position, the reset took effect before the crash.
     */
    boolean isResetTo(long endPosition) {
        return resetPosition == endPosition;
    }

    PowerCutScript script() {
        return script;
    }

    long durableIndex() {
        return durableIndex;
    }
}
