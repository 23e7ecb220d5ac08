package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

/** The page of one JMS topic. */
@Route(value = Links.JMS_TOPIC, layout = MainLayout.class)
public final class JmsTopicView extends DestinationView {

    private static final long serialVersionUID = 1;

    public JmsTopicView() {
        super("jms.topicTitle");
        DeletedDialog.linkFrom(this, DeletedObject.Kind.JMS_TOPIC);
    }

    @Override
    DestinationKind kind() {
        return DestinationKind.TOPIC;
    }
}
