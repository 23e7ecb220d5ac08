package io.waystation.management.messaging.onboarding;

import io.waystation.management.Action;
import io.waystation.management.ActionContext;
import io.waystation.management.Change;
import io.waystation.management.Default;
import io.waystation.management.Endpoint;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.Rejection;
import io.waystation.management.Role;
import io.waystation.management.core.connect.Topic;
import io.waystation.management.messaging.ConsumerGroups;
import io.waystation.management.messaging.DeliverySettings;
import io.waystation.management.messaging.Topics;
import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.messaging.jms.JmsManagement;
import io.waystation.management.security.acl.ClientUsers;

import java.util.Map;
import java.util.UUID;

/** Connects applications on behalf of one user. Thread-safe; calls block. */
public final class Onboarding {
    public static final Action ADD_APPLICATION =
            Action.of("ADD_APPLICATION", Role.ADMINISTRATOR).previewedBy(Role.VIEWER);

    private static final int QUEUES = 8;

    private final ActionContext context;
    private final Topics topics;
    private final ConsumerGroups groups;
    private final JmsManagement jms;
    private final ClientUsers users;
    private final ExamplePrograms programs;

    public Onboarding(
            ActionContext context,
            Topics topics,
            ConsumerGroups groups,
            JmsManagement jms,
            ClientUsers users,
            ExamplePrograms programs) {
        this.context = context;
        this.topics = topics;
        this.groups = groups;
        this.jms = jms;
        this.users = users;
        this.programs = programs;
    }

    /** Returns the program with a placeholder for the secret key, and creates nothing. */
    public ExampleProgram preview(Application application) {
        return context.preview(
                ADD_APPLICATION, () -> programs.write(application, "YOUR_SECRET_KEY"));
    }

    /**
     * Creates the application's client user, and its destination and consumer group unless they
     * exist. It can be repeated after a failure.
     *
     * @throws ManagementException INVALID, or CONFLICT if the client user exists or the group is in
     *     use
     */
    public ExampleProgram add(Application application) {
        Change change =
                new Change(
                        application.name(),
                        "",
                        application.client() + " " + application.destination());
        return context.apply(ADD_APPLICATION, change, () -> create(application));
    }

    private ExampleProgram create(Application application) {
        ExampleProgram program = programs.write(application, UUID.randomUUID().toString());
        String name = application.name();
        if (users.list().stream().anyMatch(user -> user.accessKey().equals(name))) {
            throw Rejection.ALREADY_EXISTS.exception(name).at("name");
        }
        boolean needsGroup = application.usesTopic() && application.receives();
        if (needsGroup && groups.isInUse(name)) {
            throw Reason.CONFLICT
                    .because(
                            "APPLICATION_GROUP_IN_USE",
                            "Consumer group {0} is in use, and the program would take its messages."
                                    + " Choose another name, or add only a client user",
                            name)
                    .at("name");
        }
        if (!application.usesTopic()) {
            jms.put(DestinationKind.QUEUE, application.destination(), Map.of());
        } else if (topics.find(application.destination()).isEmpty()) {
            topics.create(
                    new Topic(application.destination(), QUEUES, QUEUES, true, true, false, false));
        }
        if (needsGroup && groups.find(name).isEmpty()) {
            groups.create(name, DeliverySettings.DEFAULT);
        }
        users.add(application.user(), program.secretKey());
        return program;
    }

    @Endpoint(
            route = "POST /applications",
            action = "ADD_APPLICATION",
            summary = "Creates an application's topic, group and keys, and returns a program")
    ExampleProgram addOrPreview(
            String name,
            Application.Client client,
            String destination,
            @Default("true") boolean sends,
            @Default("true") boolean receives,
            @Default("false") boolean preview) {
        Application application = new Application(name, client, destination, sends, receives);
        return preview ? preview(application) : add(application);
    }
}
