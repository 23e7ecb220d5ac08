package io.waystation.webapp.ui;

import com.vaadin.flow.component.ComponentUtil;
import com.vaadin.flow.component.UI;
import com.vaadin.flow.router.BeforeEnterEvent;
import com.vaadin.flow.router.Location;

import io.waystation.management.messaging.jms.DestinationKind;
import io.waystation.management.security.oidc.OidcException;

import jakarta.servlet.http.HttpServletRequest;

import org.jspecify.annotations.Nullable;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Builds the relative URLs of console pages. Names are passed as query parameters, because topic
 * and group names may contain {@code %}, which servers and proxies reject in a path.
 */
public final class Links {
    /** The query parameter that asks the manual for a section of a page in Chinese. */
    public static final String CHINESE_SECTION = "zh";

    public static final String OVERVIEW = "";
    public static final String LOGIN = "login";

    /** The parameter that carries the requested page through OpenID Connect. */
    public static final String NEXT_PAGE = "next";

    /**
     * A relative URL that needs no escaping in a cookie, and has no dot segment, scheme or host.
     */
    private static final Pattern OWN_PAGE =
            Pattern.compile("[a-z][a-z0-9/-]{0,100}(\\?[\\w%=&.+*-]{0,2000})?");

    private static final String REQUESTED = "waystation-requested";

    public static final String OIDC_START = "oidc/start";

    /** The query parameter of the sign-in page that says why OpenID Connect failed. */
    public static final String OIDC_FAILURE = "oidc";

    public static final String ACCOUNT = "account";
    public static final String SETTINGS = "settings";
    public static final String NODE_SETTINGS = "configuration";
    public static final String GROUP_SETTINGS = "configuration/groups";
    public static final String ALARMS = "alarms";
    public static final String LOG = "log";
    public static final String TOPIC = "topics/details";
    public static final String CONSUMER_GROUP = "groups/details";
    public static final String BROKER_GROUP = "broker-groups/details";
    public static final String TOPIC_POLICIES = "topics/policies";
    public static final String STORAGE = "broker-groups/storage";
    public static final String JMS_QUEUE = "jms/queue";
    public static final String JMS_TOPIC = "jms/topic";
    public static final String NODE = "nodes/details";

    /** The prefixes of the message browser's sources. No topic has a colon in its name. */
    public static final String JMS_SOURCE = "jms:";

    public static final String DEAD_FROM_QUEUE = "jms-dead-queue:";
    public static final String DEAD_FROM_TOPIC = "jms-dead-topic:";

    public static final String SCHEDULED_IN_QUEUE = "jms-scheduled-queue:";
    public static final String SCHEDULED_IN_TOPIC = "jms-scheduled-topic:";

    /** The source of the scheduled messages of all JMS destinations. */
    public static final String SCHEDULED = "jms-scheduled:";

    static final String FILTER = "filter";

    private Links() {}

    /** Returns the console's URL as the request's browser sees it, without a trailing slash. */
    public static String consoleUrl(HttpServletRequest request) {
        String url = request.getRequestURL().toString();
        return url.substring(0, url.length() - request.getRequestURI().length())
                + request.getContextPath();
    }

    public static String failedSignIn(OidcException.Kind kind) {
        return LOGIN + "?" + OIDC_FAILURE + "=" + kind;
    }

    public static String topic(String name) {
        return TOPIC + "?name=" + encode(name);
    }

    public static String consumerGroup(String name) {
        return CONSUMER_GROUP + "?name=" + encode(name);
    }

    public static String brokerGroup(String name) {
        return BROKER_GROUP + "?name=" + encode(name);
    }

    public static String node(String id) {
        return NODE + "?name=" + encode(id);
    }

    public static String nodeSettings(String id) {
        return NODE_SETTINGS + "?node=" + encode(id);
    }

    public static String groupSettings(String name) {
        return GROUP_SETTINGS + "?group=" + encode(name);
    }

    public static String log(String node) {
        return LOG + "?node=" + encode(node);
    }

    public static String jmsDestination(DestinationKind kind, String name) {
        return (kind == DestinationKind.QUEUE ? JMS_QUEUE : JMS_TOPIC) + "?name=" + encode(name);
    }

    /** Returns the name by which the message browser knows a JMS queue. */
    public static String jmsQueue(String queue) {
        return JMS_SOURCE + queue;
    }

    /** Returns the name by which the message browser knows the dead letters of a destination. */
    public static String jmsDeadLetters(DestinationKind kind, String name) {
        return (kind == DestinationKind.QUEUE ? DEAD_FROM_QUEUE : DEAD_FROM_TOPIC) + name;
    }

    /** Returns the name by which the message browser knows a destination's scheduled messages. */
    public static String jmsScheduled(DestinationKind kind, String name) {
        return (kind == DestinationKind.QUEUE ? SCHEDULED_IN_QUEUE : SCHEDULED_IN_TOPIC) + name;
    }

    /** Returns the URL of the message browser for a topic or a JMS source. */
    public static String messages(String topic) {
        return "messages?topic=" + encode(topic);
    }

    /** Returns the URL of a page that shows only the rows, or selects the field, with this text. */
    public static String filtered(String page, String text) {
        return page + "?" + FILTER + "=" + encode(text);
    }

    /**
     * Returns the URL of a page of the manual, such as {@code tasks/security.md#access-control}. In
     * Chinese, it leads to the translation if there is one.
     */
    public static String manual(String page, Locale locale) {
        String[] parts = page.split("#", 2);
        return locale.getLanguage().equals("zh")
                ? "manual/docs/"
                        + parts[0]
                        + "?"
                        + CHINESE_SECTION
                        + "="
                        + (parts.length < 2 ? "" : parts[1] + "#" + parts[1])
                : "manual/docs/" + page;
    }

    /** Navigates the browser to a relative URL that this class has built. */
    public static void open(String url) {
        Location location = new Location(url);
        UI.getCurrent().navigate(location.getPath(), location.getQueryParameters());
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }

    /** Remembers the page that a browser tab has opened before its user signed in. */
    static void remember(BeforeEnterEvent event) {
        ComponentUtil.setData(
                event.getUI(), REQUESTED, event.getLocation().getPathWithQueryParameters());
    }

    /** Returns the remembered page, or the overview. */
    public static String requested(UI ui) {
        return ownOrOverview((String) ComponentUtil.getData(ui, REQUESTED));
    }

    /** Returns a URL if it is one of this console, and otherwise the overview. */
    public static String ownOrOverview(@Nullable String url) {
        return url != null && OWN_PAGE.matcher(url).matches() ? url : OVERVIEW;
    }
}
