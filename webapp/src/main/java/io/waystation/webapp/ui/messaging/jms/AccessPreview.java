package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.component.html.Div;
import com.vaadin.flow.component.html.ListItem;
import com.vaadin.flow.component.html.Paragraph;
import com.vaadin.flow.component.html.UnorderedList;

import io.waystation.webapp.ui.ConsoleView;

import java.util.List;

/** Shows which client users gain access through a link or a route. */
final class AccessPreview {

    private final ConsoleView view;
    private final UnorderedList gains = new UnorderedList();
    private final Div content;

    AccessPreview(ConsoleView view, String helpKey, boolean isAccessControlOn) {
        this.view = view;
        Paragraph open = new Paragraph(view.getTranslation("jms.link.open"));
        open.setVisible(!isAccessControlOn);
        content = new Div(new Paragraph(view.getTranslation(helpKey)), open, gains);
        content.setId("preview");
    }

    AccessPreview gain(String key, List<String> users) {
        String names =
                users.isEmpty() ? view.getTranslation("jms.link.nobody") : String.join(", ", users);
        gains.add(new ListItem(view.getTranslation(key, names)));
        return this;
    }

    Div content() {
        return content;
    }
}
