package io.waystation.broker.group.command;

import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Receives the result of a command. The threading rules of {@link Completion} apply.
 *
 * @param <T> the result type
 */
public interface Reply<T> extends Refusable {

    void done(T result);

    /** Returns a reply that passes an earlier result to a next step, and forwards a refusal. */
    default <S> Reply<S> after(Consumer<S> step) {
        return new Reply<>() {
            @Override
            public void done(S result) {
                step.accept(result);
            }

            @Override
            public void refused(Refusal refusal) {
                Reply.this.refused(refusal);
            }
        };
    }

    /** Returns a reply that converts its result for this one, and forwards a refusal. */
    default <S> Reply<S> from(Function<S, T> conversion) {
        return after(result -> done(conversion.apply(result)));
    }

    /**
     * Returns a completion that passes the given result to this reply on commit, and forwards a
     * refusal.
     */
    default Completion with(T result) {
        return new Completion() {
            @Override
            public void committed() {
                done(result);
            }

            @Override
            public void refused(Refusal refusal) {
                Reply.this.refused(refusal);
            }

            @Override
            public Refusable target() {
                return Reply.this.target();
            }
        };
    }
}
