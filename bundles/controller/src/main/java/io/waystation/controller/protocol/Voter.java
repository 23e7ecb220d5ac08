package io.waystation.controller.protocol;

import io.waystation.controller.ControllerState;
import io.waystation.controller.GroupRecord;
import io.waystation.controller.Registration;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.VoterPromises;
import io.waystation.controller.VoterSet;
import io.waystation.controller.protocol.Message.Answer;
import io.waystation.controller.protocol.Message.Beats;
import io.waystation.controller.protocol.Message.Enrolled;
import io.waystation.controller.protocol.Message.Inquiry;
import io.waystation.controller.protocol.Message.Knowledge;
import io.waystation.controller.protocol.Message.Newcomer;
import io.waystation.controller.protocol.Message.Opinion;
import io.waystation.controller.protocol.Message.Opinions;
import io.waystation.controller.protocol.Message.Question;
import io.waystation.controller.protocol.Message.Questions;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.controller.protocol.Message.Request;
import io.waystation.controller.protocol.Message.RollCall;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.controller.protocol.Message.Told;
import io.waystation.controller.protocol.Message.Unavailable;
import io.waystation.controller.protocol.Message.Wished;
import io.waystation.raft.RaftMember;
import io.waystation.spi.GroupName;
import io.waystation.spi.NodeId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One voter of the controller: it answers beats with promises, agrees to the end of decisions, and
 * tells of new ones. When the consensus has chosen it to lead it does the work of a {@link
 * LeadingVoter}, too.
 *
 * <p>Not thread-safe: one caller at a time.
 */
public final class Voter {
    private final RaftMember self;
    private final VoterOptions options;
    private final VoterPorts ports;
    private final VoterPromises promises;
    private final VoterChanges voterChanges;
    private final ElectionWitness witness;
    private final Map<GroupName, Long> keptAgreed;
    private final HeardReplicas heard = new HeardReplicas();
    private ControllerState state;

    /** Null while another voter leads. */
    private @Nullable LeadingVoter lead;

    /**
     * A new life of a voter.
     *
     * @param self one that lost its disk is another member from then on
     * @param state that it has applied
     * @param agreed all that it ever kept by {@link VoterPorts#keepAgreed}
     */
    public Voter(
            RaftMember self,
            VoterOptions options,
            VoterPorts ports,
            ControllerState state,
            Map<GroupName, Long> agreed) {
        this.self = self;
        this.options = options;
        this.ports = ports;
        this.state = state;
        this.keptAgreed = new TreeMap<>(agreed);
        this.promises = new VoterPromises(options.times(), ports.nowNs(), agreed);
        this.witness = new ElectionWitness(ports::wallMs);
        this.voterChanges = new VoterChanges(self, options.times(), ports, state.voters());
    }

    /** A message has come from a node, perhaps from this one. */
    public void receive(NodeId from, Message.ToVoter message) {
        switch (message) {
            case Beats heard -> beats(from, heard);
            case Request request -> request(from, request);
            case SelfElected asked -> selfElected(from, asked);
            case Questions asked -> questions(from, asked.questions());
            case Opinions heard -> {
                if (lead != null) {
                    lead.hear(from, heard.opinions());
                }
                // An election is made of several questions: none waits for the next tick.
                tick();
            }
            case Unavailable unavailable -> heard.unavailable(from, unavailable.group());
            case RollCall call -> ports.send(from, voterChanges.enrolled());
            case Enrolled said -> voterChanges.hear(from, said);
            case Newcomer newcomer -> {
                // Of one that has lost its disk; the voter that leads will call it.
            }
            case Inquiry inquiry ->
                    ports.send(
                            from,
                            new Knowledge(
                                    inquiry.number(),
                                    ports.leader(),
                                    state,
                                    replicas(),
                                    heard.lastWords(ports.nowNs())));
        }
    }

    /** The connection to a node is gone: nothing there can be elected before it is heard again. */
    public void disconnected(NodeId node) {
        heard.disconnected(node);
    }

    /** Some time has passed, {@link VoterOptions#TICK_NS} at the most while this voter leads. */
    public void tick() {
        boolean leads = self.node().equals(ports.leader());
        if (leads != (lead != null)) {
            lead = leads ? new LeadingVoter(options, ports, heard, promises, witness, state) : null;
            voterChanges.reset();
        }
        if (lead != null) {
            voterChanges.tick(desiredVoters());
            lead.tick();
        }
    }

    /**
     * A voter that has lost its files is removed before it is added again. If the document names no
     * voters, only the settings tell that it belongs to them.
     */
    private List<NodeId> desiredVoters() {
        List<NodeId> named = state.configuration().voters();
        VoterSet now = state.voters();
        boolean lacksFounder =
                now.version() > 1
                        && options.voters().size() == now.nodes().size() + 1
                        && options.voters().containsAll(now.nodes());
        return named.isEmpty() && lacksFounder ? options.voters() : named;
    }

    /** Commands were applied; whom their outcome concerns is told at once. */
    public void applied(ControllerState now) {
        ControllerState before = state;
        state = now;
        voterChanges.applied(now.voters());
        if (lead != null) {
            lead.applied(now);
        }
        Map<NodeId, List<Answer>> news = new TreeMap<>();
        for (GroupRecord group : now.groups().values()) {
            GroupRecord old = before.group(group.group());
            GroupRecord reported = group;
            if (old != null && !old.era().equals(group.era())) {
                // In the new one nobody has reported yet.
                reported = old;
                Wished wished = new Wished(group.group(), group.wish());
                group.members().forEach(node -> ports.send(node, wished));
                if (lead != null) {
                    lead.members().forget(group.group());
                }
            }
            if (group.master() != null && (old == null || !old.term().equals(group.term()))) {
                promises.elected(group.group(), ports.nowNs());
                if (lead != null) {
                    lead.elected(old, group);
                }
            }
            if (!group.equals(old)) {
                reported.registrations()
                        .forEach(
                                (node, registration) ->
                                        news.computeIfAbsent(node, key -> new ArrayList<>())
                                                .add(news(group, registration)));
            }
        }
        news.forEach((node, answers) -> ports.send(node, new Told(0, answers)));
    }

    private static Answer news(GroupRecord group, Registration registration) {
        return new Answer(group.group(), registration.start(), null, group.decision());
    }

    // --- answering

    private void beats(NodeId node, Beats heard) {
        boolean mayPromise = voterChanges.mayPromise(node, heard.voters());
        List<Answer> answers = new ArrayList<>();
        for (ReplicaBeat beat : heard.replicas()) {
            GroupRecord group = state.group(beat.group());
            Answer answer = group == null ? null : answer(node, beat, group, mayPromise);
            if (answer != null) {
                answers.add(answer);
            }
        }
        if (!answers.isEmpty()) {
            ports.send(node, new Told(heard.number(), answers));
        }
    }

    private @Nullable Answer answer(
            NodeId node, ReplicaBeat beat, GroupRecord group, boolean mayPromise) {
        heard.hear(node, beat, ports.nowNs());
        if (beat.masterIn() != null) {
            witness.heard(group.group());
        }
        boolean isNews = group.version() > beat.version();
        if (group.era().isSelfElected()) {
            // The replica has not heard of that.
            return isNews ? new Answer(group.group(), beat.start(), null, group.decision()) : null;
        }
        if (!group.isRegistered(node, beat.start())) {
            if (lead != null) {
                lead.register(group, node, beat);
            }
            return null;
        }
        boolean isConfirmed =
                mayPromise
                        && beat.masterIn() != null
                        && (lead == null || lead.mayConfirm(group.group()))
                        && promises.beat(group, node, beat.masterIn(), ports.nowNs());
        return isConfirmed || isNews
                ? new Answer(
                        group.group(),
                        beat.start(),
                        isConfirmed ? beat.masterIn() : null,
                        isNews ? group.decision() : null)
                : null;
    }

    private void questions(NodeId leader, List<Question> questions) {
        if (!voterChanges.votes()) {
            return;
        }
        Map<GroupName, Long> newlyAgreed = new TreeMap<>();
        List<Opinion> opinions = new ArrayList<>();
        for (Question question : questions) {
            GroupRecord group = state.group(question.group());
            if (group != null) {
                opinions.add(opinion(group, question.toAgree(), newlyAgreed));
            }
        }
        if (!newlyAgreed.isEmpty()) {
            ports.keepAgreed(newlyAgreed);
            keptAgreed.putAll(newlyAgreed);
        }
        ports.send(leader, new Opinions(opinions));
    }

    private Opinion opinion(GroupRecord group, long toAgree, Map<GroupName, Long> newlyAgreed) {
        long now = ports.nowNs();
        boolean agrees = toAgree > 0 && promises.agree(group, toAgree, now);
        if (agrees && keptAgreed.getOrDefault(group.group(), 0L) != toAgree) {
            newlyAgreed.put(group.group(), toAgree);
        }
        boolean hasRunOut = promises.hasRunOut(group.group(), now);
        return new Opinion(group.group(), group.version(), hasRunOut, agrees);
    }

    /** Only the voter that leads can judge: others pass it on. */
    private void request(NodeId from, Request request) {
        NodeId leader = ports.leader();
        if (lead != null) {
            lead.request(from, request.command());
        } else if (leader != null && !leader.equals(self.node()) && !request.isPassedOn()) {
            ports.send(leader, new Request(request.command(), true));
        }
    }

    private void selfElected(NodeId from, SelfElected asked) {
        GroupRecord group = state.group(asked.group());
        if (lead != null && group != null) {
            lead.members().hear(from, asked, group);
        }
    }

    private List<ReplicaView> replicas() {
        List<ReplicaView> replicas = new ArrayList<>();
        for (GroupRecord group : state.groups().values()) {
            replicas.addAll(heard.views(group, ports.nowNs()));
            if (lead != null) {
                replicas.addAll(lead.members().selfElected(group));
            }
        }
        return replicas;
    }
}
