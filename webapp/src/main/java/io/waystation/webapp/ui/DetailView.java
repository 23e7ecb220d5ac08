package io.waystation.webapp.ui;

import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Location;
import com.vaadin.flow.router.Route;

import java.util.Objects;
import java.util.Optional;

/**
 * An automatically refreshing page about one object, such as a topic or node. The {@code name}
 * query parameter identifies the object (see {@link Links}).
 *
 * @param <T> the data that the page shows
 */
public abstract class DetailView<T> extends LiveView<T> {
    private static final long serialVersionUID = 1;

    private volatile String name = "";

    protected DetailView(String titleKey) {
        super(titleKey);
    }

    /** Returns the name of the object that this page shows. Thread-safe. */
    public final String name() {
        return name;
    }

    /** Returns whether a relative URL leads to this page. */
    public final boolean isAt(String url) {
        Location other = new Location(url);
        return other.getPath()
                        .equals(
                                Objects.requireNonNull(getClass().getAnnotation(Route.class))
                                        .value())
                && other.getQueryParameters().getSingleParameter("name").equals(Optional.of(name));
    }

    @Override
    public final void beforeEnter(BeforeEnterEvent event) {
        name = event.getLocation().getQueryParameters().getSingleParameter("name").orElse("");
        setSubject(name);
        super.beforeEnter(event);
    }
}
