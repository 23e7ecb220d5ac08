package io.waystation.controller.protocol;

import io.waystation.controller.ControllerState;
import io.waystation.controller.LastWord;
import io.waystation.controller.NoteElection;
import io.waystation.controller.ReplicaView;
import io.waystation.controller.protocol.Message.Answer;
import io.waystation.controller.protocol.Message.Beats;
import io.waystation.controller.protocol.Message.Electorate;
import io.waystation.controller.protocol.Message.Enrolled;
import io.waystation.controller.protocol.Message.HandOverOrder;
import io.waystation.controller.protocol.Message.Inquiry;
import io.waystation.controller.protocol.Message.Knowledge;
import io.waystation.controller.protocol.Message.Newcomer;
import io.waystation.controller.protocol.Message.Noted;
import io.waystation.controller.protocol.Message.Opinion;
import io.waystation.controller.protocol.Message.Opinions;
import io.waystation.controller.protocol.Message.Placed;
import io.waystation.controller.protocol.Message.Question;
import io.waystation.controller.protocol.Message.Questions;
import io.waystation.controller.protocol.Message.ReplicaBeat;
import io.waystation.controller.protocol.Message.Request;
import io.waystation.controller.protocol.Message.RollCall;
import io.waystation.controller.protocol.Message.SelfElected;
import io.waystation.controller.protocol.Message.Told;
import io.waystation.controller.protocol.Message.Unavailable;
import io.waystation.controller.protocol.Message.Wished;
import io.waystation.spi.NodeId;
import io.waystation.spi.cluster.FormatVersion;
import io.waystation.spi.mastership.GroupWish;
import io.waystation.spi.mastership.Placement;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;

/** Messages as bytes: a version, a kind, the fields in the order of their record. */
public final class MessageCodec {
    private static final int VERSION = 5;

    private static final int BEATS = 1;
    private static final int TOLD = 2;
    private static final int REQUEST = 3;
    private static final int QUESTIONS = 4;
    private static final int OPINIONS = 5;
    private static final int INQUIRY = 6;
    private static final int KNOWLEDGE = 7;
    private static final int HAND_OVER = 8;
    private static final int PLACED = 9;
    private static final int SELF_ELECTED = 10;
    private static final int WISHED = 11;
    private static final int ELECTORATE = 12;
    private static final int ROLL_CALL = 13;
    private static final int ENROLLED = 14;
    private static final int NEWCOMER = 15;
    private static final int NOTED = 16;
    private static final int UNAVAILABLE = 17;

    private MessageCodec() {}

    public static ByteBuffer encode(Message message) {
        Encoder out = new Encoder().tag(VERSION);
        switch (message) {
            case Beats beats ->
                    out.tag(BEATS)
                            .number(beats.number())
                            .number(beats.voters())
                            .each(beats.replicas(), MessageCodec::write);
            case Told told ->
                    out.tag(TOLD).number(told.number()).each(told.answers(), MessageCodec::write);
            case Request request -> {
                out.tag(REQUEST).flag(request.isPassedOn());
                CommandCodec.write(out, request.command());
            }
            case Questions questions ->
                    out.tag(QUESTIONS).each(questions.questions(), MessageCodec::write);
            case Opinions opinions ->
                    out.tag(OPINIONS).each(opinions.opinions(), MessageCodec::write);
            case Inquiry inquiry -> out.tag(INQUIRY).number(inquiry.number());
            case Knowledge knowledge -> {
                out.tag(KNOWLEDGE).number(knowledge.number()).nodeOrNone(knowledge.leader());
                RecordCodec.write(out, knowledge.state());
                out.each(knowledge.replicas(), MessageCodec::write)
                        .each(knowledge.lastWords(), MessageCodec::write);
                TopologyCodec.writeTrailer(out, knowledge.state().topology());
            }
            case HandOverOrder order ->
                    out.tag(HAND_OVER)
                            .group(order.group())
                            .number(order.version())
                            .node(order.candidate());
            case Placed placed ->
                    out.tag(PLACED)
                            .group(placed.placement().group())
                            .each(placed.placement().members(), Encoder::node);
            case SelfElected asked ->
                    out.tag(SELF_ELECTED)
                            .group(asked.group())
                            .each(asked.members(), Encoder::node)
                            .texts(asked.options());
            case Wished wished -> {
                GroupWish wish = wished.wish();
                out.tag(WISHED)
                        .group(wished.group())
                        .each(wish.members(), Encoder::node)
                        .each(wish.drained(), Encoder::node)
                        .texts(wish.options());
                RecordCodec.write(out, wish.era());
            }
            case Electorate electorate ->
                    RecordCodec.write(out.tag(ELECTORATE), electorate.voters());
            case RollCall call -> out.tag(ROLL_CALL).flag(call.hasPart());
            case Enrolled enrolled ->
                    out.tag(ENROLLED)
                            .number(enrolled.number())
                            .number(enrolled.version())
                            .flag(enrolled.isSettled());
            case Newcomer newcomer -> out.tag(NEWCOMER);
            case Unavailable unavailable -> out.tag(UNAVAILABLE).group(unavailable.group());
            case Noted noted ->
                    ElectionCodec.write(
                            out.tag(NOTED).group(noted.note().group()), noted.note().election());
        }
        return out.done();
    }

    /**
     * @throws io.waystation.spi.WaystationException ({@code ERROR}) when this is no message, or of
     *     a version that is not known here
     */
    public static Message decode(ByteBuffer bytes) {
        return Decoder.all(bytes, MessageCodec::read);
    }

    private static Message read(Decoder in) {
        int version = in.tag();
        FormatVersion.check("A controller message", version, VERSION);
        int kind = in.tag();
        return switch (kind) {
            case BEATS -> new Beats(in.number(), in.number(), in.each(MessageCodec::beat));
            case TOLD -> new Told(in.number(), in.each(MessageCodec::answer));
            case REQUEST -> {
                boolean isPassedOn = in.flag();
                yield new Request(CommandCodec.read(in), isPassedOn);
            }
            case QUESTIONS ->
                    new Questions(in.each(each -> new Question(each.group(), each.number())));
            case OPINIONS ->
                    new Opinions(
                            in.each(
                                    each ->
                                            new Opinion(
                                                    each.group(),
                                                    each.number(),
                                                    each.flag(),
                                                    each.flag())));
            case INQUIRY -> new Inquiry(in.number());
            case KNOWLEDGE -> knowledge(in);
            case HAND_OVER -> new HandOverOrder(in.group(), in.number(), in.node());
            case PLACED -> new Placed(new Placement(in.group(), in.each(Decoder::node)));
            case SELF_ELECTED -> new SelfElected(in.group(), in.each(Decoder::node), in.texts());
            case WISHED ->
                    new Wished(
                            in.group(),
                            new GroupWish(
                                    in.each(Decoder::node),
                                    new HashSet<>(in.each(Decoder::node)),
                                    in.texts(),
                                    RecordCodec.era(in)));
            case ELECTORATE -> new Electorate(RecordCodec.voters(in));
            case ROLL_CALL -> new RollCall(in.flag());
            case ENROLLED -> new Enrolled((int) in.number(), in.number(), in.flag());
            case NEWCOMER -> new Newcomer();
            case UNAVAILABLE -> new Unavailable(in.group());
            case NOTED -> new Noted(new NoteElection(in.group(), ElectionCodec.election(in)));
            default -> throw Decoder.unknown("message", kind);
        };
    }

    private static void write(Encoder out, ReplicaBeat beat) {
        out.group(beat.group()).number(beat.start());
        RecordCodec.write(out, beat.report());
        out.orNone(beat.masterIn(), Encoder::term).number(beat.version());
        RecordCodec.write(out, beat.end());
        out.texts(beat.options()).number(beat.limit());
    }

    private static Knowledge knowledge(Decoder in) {
        long number = in.number();
        NodeId leader = in.nodeOrNone();
        ControllerState state = RecordCodec.state(in);
        List<ReplicaView> replicas = in.each(MessageCodec::replica);
        List<LastWord> lastWords = in.each(MessageCodec::lastWord);
        return new Knowledge(
                number, leader, state.with(TopologyCodec.trailer(in)), replicas, lastWords);
    }

    private static ReplicaBeat beat(Decoder in) {
        return new ReplicaBeat(
                in.group(),
                in.number(),
                RecordCodec.report(in),
                in.orNone(Decoder::term),
                in.number(),
                RecordCodec.end(in),
                in.texts(),
                in.number());
    }

    private static void write(Encoder out, LastWord word) {
        out.group(word.group())
                .node(word.node())
                .number(word.position())
                .number(word.limit())
                .number(word.agoMs());
    }

    private static LastWord lastWord(Decoder in) {
        return new LastWord(in.group(), in.node(), in.number(), in.number(), in.number());
    }

    private static void write(Encoder out, ReplicaView replica) {
        out.group(replica.group())
                .node(replica.node())
                .number(replica.version())
                .texts(replica.options());
        RecordCodec.write(out, replica.end());
    }

    private static ReplicaView replica(Decoder in) {
        return new ReplicaView(in.group(), in.node(), in.number(), in.texts(), RecordCodec.end(in));
    }

    private static void write(Encoder out, Answer answer) {
        out.group(answer.group())
                .number(answer.start())
                .orNone(answer.confirmedIn(), Encoder::term)
                .orNone(answer.news(), RecordCodec::write);
    }

    private static Answer answer(Decoder in) {
        return new Answer(
                in.group(),
                in.number(),
                in.orNone(Decoder::term),
                in.orNone(RecordCodec::decision));
    }

    private static void write(Encoder out, Question question) {
        out.group(question.group()).number(question.toAgree());
    }

    private static void write(Encoder out, Opinion opinion) {
        out.group(opinion.group())
                .number(opinion.version())
                .flag(opinion.hasRunOut())
                .flag(opinion.hasAgreed());
    }
}
