package io.waystation.webapp.ui;

import com.vaadin.flow.component.Component;
import com.vaadin.flow.component.html.Span;

import io.waystation.management.monitoring.alert.Installation;

import java.util.concurrent.Future;

/** Names the installation, site and node that a page belongs to. */
public final class InstallationLabel extends Span {
    private static final long serialVersionUID = 1;

    public InstallationLabel() {
        setId("installation");
        Installation installation = CurrentUser.management().installation();
        String node = CurrentUser.management().nodeId();
        Runnable show = () -> setText(describe(this, installation) + " / " + node);
        show.run();
        Ticker.whileAttached(
                this,
                (ui, _) -> {
                    Future<?> _ = ui.access(show::run);
                });
    }

    /** Returns the title of a page's browser tab. */
    public static String pageTitle(Component page, String title) {
        return title
                + " – "
                + describe(page, CurrentUser.management().installation())
                + " – Waystation";
    }

    private static String describe(Component texts, Installation installation) {
        String site = installation.site();
        return site.isEmpty()
                ? installation.name()
                : texts.getTranslation("liveness.atSite", installation.name(), site);
    }
}
