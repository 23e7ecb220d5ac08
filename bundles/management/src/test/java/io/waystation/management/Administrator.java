package io.waystation.management;

import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A user who may do everything, and whose changes are added to a list. */
public record Administrator(List<Change> audit, String user, String address)
        implements ActionContext {
    @Override
    public ActionContext on(Resource... resources) {
        return this;
    }

    @Override
    public Predicate<Resource> permitted(Action action) {
        return _ -> true;
    }

    @Override
    public Predicate<Resource> bodies(Resource source, Change selection) {
        return _ -> true;
    }

    @Override
    public <T> T read(Action action, Supplier<T> work) {
        return work.get();
    }

    @Override
    public <T> T preview(Action action, Supplier<T> work) {
        return work.get();
    }

    @Override
    public <T> T apply(Action action, Change change, Supplier<T> work) {
        audit.add(change);
        return work.get();
    }
}
