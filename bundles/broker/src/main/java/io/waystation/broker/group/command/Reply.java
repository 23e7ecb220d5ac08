package io.waystation.broker.group.command;

/**
 * Receives the result of a command. The threading rules of {@link Completion} apply.
 *
 * @param <T> the result type
 */
public interface Reply<T> extends Refusable {

    void done(T result);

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
