package io.waystation.webapp.ui.messaging.jms;

import com.vaadin.flow.router.Route;

import io.waystation.internal.call.DeletedObject;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.webapp.ui.Links;
import io.waystation.webapp.ui.MainLayout;
import io.waystation.webapp.ui.messaging.undelete.DeletedDialog;

/** The page of one JMS queue. */
@Route(value = Links.JMS_QUEUE, layout = MainLayout.class)
public final class JmsQueueView extends DestinationView {

    private static final long serialVersionUID = 1;

    public JmsQueueView() {
        super("jms.queueTitle");
        DeletedDialog.linkFrom(this, DeletedObject.Kind.JMS_QUEUE);
    }

    @Override
    DestinationKind kind() {
        return DestinationKind.QUEUE;
    }
}
