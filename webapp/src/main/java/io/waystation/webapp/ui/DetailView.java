package io.waystation.webapp.ui;

import com.vaadin.flow.router.BeforeEnterEvent;

import io.waystation.management.ManagementException;

/**
 * A live page about one object, named by the {@code name} query parameter (see {@link Links}).
 *
 * @param <T> the data that the page shows
 */
public abstract class DetailView<T> extends LiveView<T> {
    private static final long serialVersionUID = 1;

    private volatile String name = "";

    protected DetailView(String titleKey) {
        super(titleKey);
    }

    /** Returns the object's name. Thread-safe. */
    protected final String name() {
        return name;
    }

    protected final ManagementException notFound() {
        return new ManagementException(ManagementException.Reason.NOT_FOUND, "(" + name + ")");
    }

    @Override
    public final void beforeEnter(BeforeEnterEvent event) {
        name = event.getLocation().getQueryParameters().getSingleParameter("name").orElse("");
        setSubject(name);
        super.beforeEnter(event);
    }
}
