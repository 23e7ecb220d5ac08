package io.waystation.migration.remote;

import io.waystation.importer.MetadataReader;
import io.waystation.management.core.connect.Requests;
import io.waystation.migration.state.Side;
import io.waystation.wire.RemotingCommand;
import io.waystation.wire.RequestCode;
import io.waystation.wire.WireException;
import io.waystation.wire.body.ConsumerRunningInfo;
import io.waystation.wire.body.MessageQueue;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One check of the clients and backlogs of both sides. Methods block and fail as those of {@link
 * Brokers}. Thread-safe.
 *
 * <p>A client sends heartbeats to every broker of its routes, and merged routes list both sides. So
 * a client that this cluster's brokers know uses its name servers, reaches them, and has valid
 * keys.
 */
public final class Survey {
    private final Brokers rocketMq;
    private final Brokers waystation;
    private final Memo<Member, Optional<Member.Report>> reports = new Memo<>();
    private final Memo<Brokers, Set<String>> groupNames = new Memo<>();
    private final Memo<Brokers, List<Member>> selfAssigning = new Memo<>();

    public Survey(Brokers rocketMq, Brokers waystation) {
        this.rocketMq = rocketMq;
        this.waystation = waystation;
    }

    public Brokers at(Side side) {
        return side == Side.ROCKETMQ ? rocketMq : waystation;
    }

    /** Returns the broker names that both sides use. Clients cannot tell such brokers apart. */
    public List<String> sharedNames() {
        return waystation.masters().keySet().stream()
                .filter(rocketMq.masters()::containsKey)
                .toList();
    }

    /** Returns the groups that either side knows to consume a topic. */
    public Set<String> subscribers(String topic) {
        Set<String> groups = new TreeSet<>(rocketMq.subscribers(topic));
        groups.addAll(waystation.subscribers(topic));
        // A consumer that assigns its own queues has no offsets until its first commit.
        selfAssigning
                .get(
                        rocketMq,
                        _ -> sourceConsumers().stream().filter(Member::assignsItself).toList())
                .stream()
                .filter(member -> topicsOf(member).contains(topic))
                .forEach(member -> groups.add(member.group()));
        return groups;
    }

    /** Returns the members of a group that are connected to either side. */
    public List<Member> members(String group) {
        return Stream.concat(
                        rocketMq.members(group).stream(),
                        waystation.members(group).stream()
                                .filter(member -> !reaches(member, Side.ROCKETMQ)))
                .toList();
    }

    /** Returns the connected consumers that read a topic, or may read it without naming it. */
    public List<Member> consumers(String topic) {
        return subscribers(topic).stream()
                .flatMap(group -> members(group).stream())
                .filter(member -> mayRead(member, topic))
                .toList();
    }

    private static boolean mayRead(Member member, String topic) {
        return member.assignsItself() || member.subscriptions().containsKey(topic);
    }

    /** Returns the groups that have offsets in a topic, but none of its {@link #consumers}. */
    public List<String> absentGroups(String topic) {
        return subscribers(topic).stream()
                .filter(group ->
                        members(group).stream().noneMatch(member -> mayRead(member, topic)))
                .toList();
    }

    /** Returns the topics that a consumer names in its heartbeats or, failing that, when asked. */
    public Set<String> topicsOf(Member member) {
        if (!member.assignsItself()) {
            return member.subscriptions().keySet();
        }
        return report(member).stream()
                .flatMap(report -> report.offsets().keySet().stream())
                .map(MessageQueue::topic)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    public boolean reaches(Member member, Side side) {
        return at(side).members(member.group()).stream()
                .anyMatch(each -> each.clientId().equals(member.clientId()));
    }

    /** Returns the consumers that are connected to RocketMQ. */
    public List<Member> sourceConsumers() {
        return Requests.map(sourceGroups(), rocketMq::members).stream()
                .flatMap(List::stream)
                .toList();
    }

    /** Returns the names of the consumer groups that RocketMQ defines. */
    public Set<String> sourceGroups() {
        return groupNames.get(rocketMq, Brokers::groups);
    }

    /** Returns RocketMQ's clients, each with whether it has joined this cluster. */
    public Map<Client, Boolean> clients() {
        Map<Client, Boolean> clients = producers();
        for (Member member : sourceConsumers()) {
            clients.put(
                    new Client(false, member.group(), member.clientId(), member.address()),
                    reaches(member, Side.WAYSTATION));
        }
        return clients;
    }

    /** Like {@link #clients}, for the producers that RocketMQ can list. */
    public Map<Client, Boolean> producers() {
        List<Client> atSource = rocketMq.producers().orElse(List.of());
        Set<String> joined =
                waystation.producers().orElse(List.of()).stream()
                        .map(Client::key)
                        .collect(Collectors.toSet());
        Map<Client, Boolean> producers = new LinkedHashMap<>();
        atSource.forEach(each -> producers.put(each, joined.contains(each.key())));
        return producers;
    }

    /**
     * Returns whether a proxy is connected to RocketMQ. The brokers do not list its gRPC clients.
     */
    public boolean hasProxy() {
        return !rocketMq.members(MetadataReader.PROXY_GROUP).isEmpty();
    }

    /**
     * Asks a consumer for its state. Empty if it does not respond, or its library has no such
     * report.
     */
    public Optional<Member.Report> report(Member member) {
        return reports.get(member, this::readReport);
    }

    private Optional<Member.Report> readReport(Member member) {
        Reply reply =
                at(member.side())
                        .call(
                                member.broker(),
                                RemotingCommand.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
                                        .add("consumerGroup", member.group())
                                        .add("clientId", member.clientId())
                                        .add("jstackEnable", false));
        try {
            return Optional.of(reply)
                    .filter(Reply::isSuccess)
                    .map(Reply::body)
                    .map(body ->
                            new Member.Report(
                                    ConsumerRunningInfo.decodeOffsets(body),
                                    ConsumerRunningInfo.decodeProperty(body, "PROP_CONSUMEORDERLY")
                                            .equals("true"),
                                    ConsumerRunningInfo.decodeProperty(body, "clientRebalance")
                                            .equals("false")));
        } catch (WireException otherFormat) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether a broker chooses a consumer's queues. It then knows only those of its own
     * side.
     */
    public boolean isPop(Member member) {
        return member.pop()
                || (!member.broadcasting()
                        && report(member)
                                .filter(report -> report.assignedByBroker() && !report.orderly())
                                .isPresent());
    }

    public Backlog backlog(Side side, String topic) {
        return new BacklogReader(this, side, topic).read();
    }
}
