package io.waystation.webapp.ui.jms;

import com.vaadin.flow.component.html.Anchor;
import com.vaadin.flow.component.orderedlayout.HorizontalLayout;
import com.vaadin.flow.server.streams.DownloadHandler;

import java.io.File;
import java.util.Arrays;

/** Download links for the JMS provider jars in the installation's {@code clients} directory. */
final class JmsClientLinks extends HorizontalLayout {
    private static final long serialVersionUID = 1;

    JmsClientLinks() {
        setId("jms-clients");
        setWrap(true);
        File[] jars =
                new File(System.getProperty("waystation.install", "."), "clients")
                        .listFiles((directory, name) -> name.matches("waystation-jms-.*\\.jar"));
        if (jars != null) {
            Arrays.sort(jars);
            for (File jar : jars) {
                add(new Anchor(DownloadHandler.forFile(jar), jar.getName()));
            }
        }
    }
}
