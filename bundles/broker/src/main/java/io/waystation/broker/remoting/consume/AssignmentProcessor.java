package io.waystation.broker.remoting.consume;

import io.waystation.broker.group.format.Names;
import io.waystation.broker.group.format.RequestMode;
import io.waystation.broker.group.pop.PopCommands;
import io.waystation.broker.remoting.BrokerContext;
import io.waystation.broker.remoting.Refusals;
import io.waystation.broker.remoting.session.Member;
import io.waystation.broker.remoting.session.Sessions;
import io.waystation.internal.route.TopicRoute;
import io.waystation.spi.GroupName;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.ResponseCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.MessageQueue;
import io.waystation.wire.body.MessageRequestMode;
import io.waystation.wire.body.QueryAssignmentRequest;
import io.waystation.wire.body.QueryAssignmentResponse;
import io.waystation.wire.body.QueueData;
import io.waystation.wire.net.RemotingChannel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Implements server-side queue assignment across all broker groups that have a topic. Pull
 * consumers get disjoint subsets of the queues. POP consumers share queues: depending on the
 * configuration, each member reads either all queues, or its own queues plus those of a given
 * number of other members. Runs on I/O threads.
 */
public final class AssignmentProcessor {
    private final BrokerContext context;
    private final PopCommands popCommands;
    private final Sessions sessions;

    public AssignmentProcessor(BrokerContext context, PopCommands popCommands, Sessions sessions) {
        this.context = context;
        this.popCommands = popCommands;
        this.sessions = sessions;
    }

    public void setMode(RemotingChannel channel, RemotingCommand request) {
        MessageRequestMode body = MessageRequestMode.decode(request.bodyBytes());
        boolean isPop = body.mode().equals("POP");
        if (!Names.isLegalGroup(body.consumerGroup()) || !(isPop || body.mode().equals("PULL"))) {
            throw new WireException(
                    ResponseCode.INVALID_PARAMETER,
                    "the consumer group name must be valid, and the mode PULL or POP");
        }
        if (Names.isRetry(body.topic())) {
            throw new WireException(
                    ResponseCode.NO_PERMISSION, "retry topics always use the request mode PULL");
        }
        context.topic(body.topic());
        PopProcessor.checkNames(body.consumerGroup(), body.topic());
        popCommands.putRequestMode(
                new RequestMode(body.consumerGroup(), body.topic(), isPop, body.popShareQueueNum()),
                Refusals.responder(channel, request));
    }

    public void query(RemotingChannel channel, RemotingCommand request) {
        QueryAssignmentRequest body = QueryAssignmentRequest.decode(request.bodyBytes());
        List<MessageQueue> all = queues(body.topic());
        RequestMode mode = context.view().requestMode(body.consumerGroup(), body.topic());
        boolean isPop = mode != null && mode.isPop();
        int sharedQueues = mode == null ? 0 : mode.sharedQueues();
        List<MessageQueue> own;
        if (body.messageModel().equals("BROADCASTING")) {
            own = all;
        } else if (isPop && sharedQueues <= 0) {
            own = everyQueueOfEachGroup(all);
        } else {
            own = allocate(body, memberIds(channel, request, body), all, isPop ? sharedQueues : 0);
        }
        channel.respond(
                request.response(ResponseCode.SUCCESS)
                        .withBody(
                                own == null
                                        ? QueryAssignmentResponse.encodeUnknown()
                                        : new QueryAssignmentResponse(own, isPop).encode()));
    }

    /**
     * Returns the readable queues of a topic in all broker groups, in the order in which clients
     * sort them.
     *
     * @throws WireException with {@code TOPIC_NOT_EXIST} if no group has the topic
     */
    private List<MessageQueue> queues(String topic) {
        Map<GroupName, TopicRoute> groups = context.routes().queues(topic);
        if (groups.isEmpty()) {
            throw BrokerContext.noTopic(topic);
        }
        List<MessageQueue> queues = new ArrayList<>();
        groups.forEach((group, route) -> {
            if ((route.permissions() & QueueData.PERM_READ) != 0) {
                for (int id = 0; id < route.readQueues(); id++) {
                    queues.add(new MessageQueue(topic, group.value(), id));
                }
            }
        });
        return queues;
    }

    private static List<MessageQueue> everyQueueOfEachGroup(List<MessageQueue> all) {
        return all.stream()
                .map(queue ->
                        new MessageQueue(
                                queue.topic(),
                                queue.brokerName(),
                                QueryAssignmentResponse.ALL_QUEUES))
                .distinct()
                .toList();
    }

    private List<String> memberIds(
            RemotingChannel channel, RemotingCommand request, QueryAssignmentRequest body) {
        return sessions.rebalanceMembers(channel, request, body.consumerGroup()).stream()
                .map(Member::clientId)
                .toList();
    }

    /**
     * Returns the queues assigned to a member, together with those of the next {@code further}
     * members.
     *
     * @return null if the assignment is not known yet; the member then keeps its queues and retries
     */
    private @Nullable List<MessageQueue> allocate(
            QueryAssignmentRequest body,
            List<String> members,
            List<MessageQueue> all,
            int further) {
        int self = members.indexOf(body.clientId());
        if (sessions.mayLackMembers(body.consumerGroup()) || self < 0) {
            // Return no assignment yet, because the consumer group's member list is incomplete
            // until more heartbeats have arrived.
            return null;
        }
        int count = members.size();
        if (further > 0 && further >= count - 1) {
            return everyQueueOfEachGroup(all);
        }
        if (further > 0 && count > all.size()) {
            // POP queues can be shared, so give every member a queue even if members outnumber
            // queues.
            return all.isEmpty() ? all : List.of(all.get(self % all.size()));
        }
        return IntStream.rangeClosed(self, self + further)
                .flatMap(member -> allocate(body.strategyName(), all.size(), member % count, count))
                .mapToObj(all::get)
                .toList();
    }

    /**
     * Returns the indexes of one member's queues, computed with the same allocation strategies as
     * in the clients.
     */
    private static IntStream allocate(String strategy, int queues, int self, int members) {
        return switch (strategy) {
            case "AVG" -> {
                int larger = queues % members;
                int size = queues / members;
                int first = self * size + Math.min(self, larger);
                yield IntStream.range(first, first + size + (self < larger ? 1 : 0));
            }
            case "AVG_BY_CIRCLE" ->
                    IntStream.iterate(self, queue -> queue < queues, queue -> queue + members);
            default ->
                    // On this error, the client falls back to client-side rebalancing with its own
                    // strategy.
                    throw new WireException(
                            ResponseCode.REQUEST_CODE_NOT_SUPPORTED,
                            "allocation strategy "
                                    + Names.printable(strategy)
                                    + " is not supported");
        };
    }
}
