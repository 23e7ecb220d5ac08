package io.waystation.broker.rate;

import io.waystation.broker.memory.StepEnvironment;
import io.waystation.broker.memory.StepExecutor;
import io.waystation.internal.access.OpenAccess;
import io.waystation.internal.access.RateLimit;

import java.util.List;
import java.util.Objects;

/** Send limits for all users, on a clock that the test advances. */
public final class SteppedLimits extends OpenAccess {
    private final StepEnvironment environment = new StepEnvironment();
    private final StepExecutor timers = environment.executor("timers", 1_000);
    private List<RateLimit> source = List.of();

    public final RateLimits limits = new RateLimits(this, environment.clock(), timers);

    /** Replaces the limits. */
    public void set(RateLimit... next) {
        source = List.of(next);
    }

    public static RateLimit limit(String topic, int rate) {
        return new RateLimit(RateLimit.Kind.SEND, RateLimit.ANY, topic, rate);
    }

    public RateLimiter limiter(String topic) {
        return Objects.requireNonNull(limits.ofSender("shop", topic));
    }

    public void advanceMs(long ms) {
        for (long i = 0; i < ms; i++) {
            environment.advanceMs(1);
            timers.run();
        }
    }

    @Override
    public List<RateLimit> rateLimits() {
        return source;
    }
}
