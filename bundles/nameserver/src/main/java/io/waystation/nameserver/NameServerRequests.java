package io.waystation.nameserver;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.waystation.internal.route.ClientZones;
import io.waystation.internal.route.RouteOverlay;
import io.waystation.wire.FieldException;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.NameList;
import io.waystation.wire.body.TextTable;
import io.waystation.wire.body.TopicRouteData;
import io.waystation.wire.header.RouteRequestHeader;
import io.waystation.wire.health.HealthCheck;
import io.waystation.wire.jms.JmsProtocol;
import io.waystation.wire.message.Names;
import io.waystation.wire.net.RemotingChannel;
import io.waystation.wire.net.RequestHandler;
import io.waystation.wire.net.RequestRouter;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;

/**
 * The request handlers of a name server. Any other request gets REQUEST_CODE_NOT_SUPPORTED. The
 * handlers run on the I/O threads and do not block.
 */
final class NameServerRequests {
    private static final int VERSION_4_9_4 = 401;

    private final RouteResponses routes;
    private final KvConfig config;
    private final Executor configWriter;
    private final ClientZones zones;
    private final RouteWatchers watchers;
    private final String settings;

    /**
     * Creates the handlers.
     *
     * @param settings this name server's settings, as {@code key=value} lines
     */
    NameServerRequests(
            RouteResponses routes,
            KvConfig config,
            Executor configWriter,
            ClientZones zones,
            RouteWatchers watchers,
            String settings) {
        this.routes = routes;
        this.config = config;
        this.configWriter = configWriter;
        this.zones = zones;
        this.watchers = watchers;
        this.settings = settings;
    }

    RequestHandler router() {
        return new RequestRouter()
                .on(RequestCode.GET_ROUTEINFO_BY_TOPIC, this::route)
                .on(
                        RequestCode.GET_BROKER_CLUSTER_INFO,
                        body(request -> routesFor(request).clusters()))
                .on(
                        RequestCode.GET_ALL_TOPIC_LIST_FROM_NAMESERVER,
                        body(request -> routes.topics()))
                .on(RequestCode.GET_TOPICS_BY_CLUSTER, body(this::topicsOfCluster))
                .on(
                        RequestCode.GET_SYSTEM_TOPIC_LIST_FROM_NS,
                        body(request -> routes.systemTopics()))
                .on(RequestCode.GET_BROKER_MEMBER_GROUP, body(this::members))
                .on(RequestCode.GET_UNIT_TOPIC_LIST, body(request -> NameList.topics(List.of())))
                .on(
                        RequestCode.GET_HAS_UNIT_SUB_TOPIC_LIST,
                        body(request -> NameList.topics(List.of())))
                .on(
                        RequestCode.GET_HAS_UNIT_SUB_UNUNIT_TOPIC_LIST,
                        body(request -> NameList.topics(List.of())))
                .on(RequestCode.WIPE_WRITE_PERM_OF_BROKER, handler(this::wipeWritePermission))
                .on(RequestCode.ADD_WRITE_PERM_OF_BROKER, handler(this::addWritePermission))
                .on(RequestCode.DELETE_TOPIC_IN_NAMESRV, handler(this::deleteTopic))
                .on(RequestCode.PUT_KV_CONFIG, onConfigWriter(this::putConfig))
                .on(RequestCode.GET_KV_CONFIG, handler(this::getConfig))
                .on(RequestCode.DELETE_KV_CONFIG, onConfigWriter(this::deleteConfig))
                .on(RequestCode.GET_KVLIST_BY_NAMESPACE, handler(this::listConfig))
                .on(RequestCode.GET_NAMESRV_CONFIG, body(request -> settings.getBytes(UTF_8)))
                .on(RequestCode.UPDATE_NAMESRV_CONFIG, handler(this::refuseSettings));
    }

    /** Returns a check that fails while this name server sends its clients to another one. */
    HealthCheck healthCheck() {
        return new HealthCheck(
                HealthCheck.NAME_SERVER_PATH,
                () ->
                        CompletableFuture.completedFuture(
                                !routes.isIsolated() && routes.overlay().isReady()));
    }

    private void route(RemotingChannel channel, RemotingCommand request) throws Exception {
        RouteOverlay overlay = overlayFor(request);
        if (routes.isIsolated() || !overlay.isReady()) {
            // Close the connection to make the client try another name server. A RocketMQ client
            // switches only when its connection is lost.
            channel.close();
            return;
        }
        String zone =
                zones.of(
                        request.optionalText(RouteRequestHeader.ZONE_NAME),
                        channel.remoteAddress().getAddress());
        String topic = topic(request);
        if (request.optionalBoolean(RouteRequestHeader.WATCH, false)) {
            watchers.watch(topic, channel);
        }
        UnaryOperator<byte[]> dialect = dialectOf(request);
        Optional<CompletableFuture<byte[]>> merged =
                overlay.route(topic, name -> findRoute(request, name, zone));
        if (merged.isPresent()) {
            channel.respondLater(request, merged.get().thenApply(dialect));
        } else if (overlay.isReady()) {
            body(received -> dialect.apply(routeBody(received, topic, zone)))
                    .handle(channel, request);
        } else {
            // The overlay has stopped since the first check.
            channel.close();
        }
    }

    private RouteOverlay overlayFor(RemotingCommand request) {
        return request.has(RouteRequestHeader.OWN_BROKERS)
                        || topic(request).equals(JmsProtocol.HOME_TOPIC)
                ? RouteOverlay.NONE
                : routes.overlay();
    }

    private Optional<byte[]> findRoute(RemotingCommand request, String topic, String zone) {
        try {
            return Optional.of(routeBody(request, topic, zone));
        } catch (WireException noRoute) {
            return Optional.empty();
        }
    }

    private byte[] routeBody(RemotingCommand request, String topic, String zone) {
        // RocketMQ clients may look up a broker group name as if it were a topic. Disable that
        // lookup for Waystation's own client, which would conclude that such a topic exists. That
        // client is the only one that sets the WATCH header field.
        return request.has(RouteRequestHeader.WATCH)
                ? routesFor(request).route(topic, zone)
                : routesFor(request).routeOfTopicOrBrokers(topic, zone);
    }

    private RouteResponses routesFor(RemotingCommand request) {
        return request.has(RouteRequestHeader.NODE_ADDRESSES) ? routes.withNodeAddresses() : routes;
    }

    private static UnaryOperator<byte[]> dialectOf(RemotingCommand request) {
        boolean readsQuotedIds =
                request.version() >= VERSION_4_9_4
                        || request.optionalBoolean("acceptStandardJsonOnly", false);
        return body -> readsQuotedIds ? body : TopicRouteData.decode(body).encodeWithUnquotedIds();
    }

    /**
     * Wraps a handler so that it runs on the configuration writer thread. A configuration change
     * waits for an fsync, which must not block an I/O thread.
     */
    private RequestHandler onConfigWriter(Responder responder) {
        return (channel, request) -> {
            try {
                configWriter.execute(() -> channel.respond(responseOrError(request, responder)));
            } catch (RejectedExecutionException e) {
                channel.respond(
                        request.response(
                                ResponseCode.SYSTEM_BUSY,
                                "too many configuration changes are queued"));
            }
        };
    }

    private static RemotingCommand responseOrError(RemotingCommand request, Responder responder) {
        try {
            return responder.respond(request);
        } catch (WireException e) {
            return request.response(e.responseCode(), String.valueOf(e.getMessage()));
        }
    }

    private static String topic(RemotingCommand request) {
        String topic = request.requiredText("topic");
        if (topic.length() > Names.LONG_DERIVED_TOPIC_CHARS_MAX) {
            throw FieldException.outOfRange(
                    "topic", "has more than " + Names.LONG_DERIVED_TOPIC_CHARS_MAX + " characters");
        }
        return topic;
    }

    private byte[] topicsOfCluster(RemotingCommand request) {
        return routes.topicsOfCluster(request.requiredText("cluster"));
    }

    private byte[] members(RemotingCommand request) {
        return routes.members(
                request.requiredText("clusterName"), request.requiredText("brokerName"));
    }

    private RemotingCommand wipeWritePermission(RemotingCommand request) {
        int topics = routes.setWritable(request.requiredText("brokerName"), false);
        return success(request).add("wipeTopicCount", topics);
    }

    private RemotingCommand addWritePermission(RemotingCommand request) {
        int topics = routes.setWritable(request.requiredText("brokerName"), true);
        return success(request).add("addTopicCount", topics);
    }

    /**
     * Acknowledges the request without changing anything. A topic's route is removed automatically
     * when the brokers delete the topic.
     */
    private RemotingCommand deleteTopic(RemotingCommand request) {
        request.requiredText("topic");
        return success(request);
    }

    private RemotingCommand putConfig(RemotingCommand request) {
        config.put(
                request.requiredText("namespace"),
                request.requiredText("key"),
                request.requiredText("value"));
        return success(request);
    }

    private RemotingCommand getConfig(RemotingCommand request) {
        String namespace = request.requiredText("namespace");
        String key = request.requiredText("key");
        @Nullable String value = config.get(namespace, key);
        if (value == null) {
            throw new WireException(
                    ResponseCode.QUERY_NOT_FOUND,
                    "no configuration entry '" + key + "' in namespace '" + namespace + "'");
        }
        return success(request).add("value", value);
    }

    private RemotingCommand deleteConfig(RemotingCommand request) {
        config.delete(request.requiredText("namespace"), request.requiredText("key"));
        return success(request);
    }

    private RemotingCommand listConfig(RemotingCommand request) {
        String namespace = request.requiredText("namespace");
        Map<String, String> entries = config.entries(namespace);
        if (entries.isEmpty()) {
            throw new WireException(
                    ResponseCode.QUERY_NOT_FOUND,
                    "no configuration entry in namespace '" + namespace + "'");
        }
        return success(request).withBody(TextTable.encode(entries));
    }

    private RemotingCommand refuseSettings(RemotingCommand request) {
        throw new WireException(
                ResponseCode.NO_PERMISSION,
                "name server settings cannot be changed by this request: change the node's"
                        + " settings");
    }

    private static RemotingCommand success(RemotingCommand request) {
        return request.response(ResponseCode.SUCCESS);
    }

    private static RequestHandler body(Body body) {
        return handler(request -> success(request).withBody(body.of(request)));
    }

    private static RequestHandler handler(Responder responder) {
        return (channel, request) -> {
            try {
                channel.respond(responder.respond(request));
            } catch (WireException e) {
                if (e.responseCode() == ResponseCode.INVALID_PARAMETER) {
                    // Rethrow the exception for an invalid parameter, so that the remoting server
                    // logs it.
                    throw e;
                }
                channel.respond(request.response(e.responseCode(), String.valueOf(e.getMessage())));
            }
        };
    }

    @FunctionalInterface
    private interface Responder {
        RemotingCommand respond(RemotingCommand request);
    }

    @FunctionalInterface
    private interface Body {
        byte[] of(RemotingCommand request);
    }
}
