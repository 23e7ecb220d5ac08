package io.waystation.amqp;

import io.waystation.internal.queue.DestinationName;
import io.waystation.spi.protocol.ProtocolException;
import io.waystation.spi.protocol.ProtocolException.Reason;
import io.waystation.spi.protocol.queue.ConsumerRequest;
import io.waystation.spi.protocol.queue.ConsumerRequest.Option;
import io.waystation.spi.protocol.queue.QueueAddress;
import io.waystation.spi.protocol.queue.QueueAddress.Kind;

import org.apache.qpid.protonj2.engine.Sender;
import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.apache.qpid.protonj2.types.messaging.TerminusDurability;
import org.apache.qpid.protonj2.types.messaging.TerminusExpiryPolicy;

import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/** Finds out what a link receives. Stateless. */
final class Sources {
    private static final Symbol SELECTOR = Symbol.valueOf("apache.org:selector-filter:string");
    private static final Symbol NO_LOCAL = Symbol.valueOf("apache.org:no-local-filter:list");
    private static final UnsignedLong SELECTOR_CODE = UnsignedLong.valueOf(0x468C_0000_0004L);
    private static final UnsignedLong NO_LOCAL_CODE = UnsignedLong.valueOf(0x468C_0000_0003L);

    private Sources() {}

    /** A consumer's request, and the source with which its link is answered. */
    record Resolved(ConsumerRequest request, Source source, byte priority) {
        boolean isBrowser() {
            Kind kind = request.address().kind();
            return Symbols.COPY.equals(source.getDistributionMode())
                    && (kind == Kind.QUEUE || kind == Kind.TEMPORARY_QUEUE);
        }

        boolean has(Option option) {
            return request.options().contains(option);
        }
    }

    static CompletionStage<Resolved> resolve(Client client, Sender link) {
        Source source = link.getRemoteSource();
        if (source == null) {
            return lookUp(client, link);
        } else if (source.isDynamic()) {
            return client.createTemporary(source.getCapabilities())
                    .thenApply(created ->
                            describe(
                                    client,
                                    link,
                                    DestinationName.parse(created),
                                    source.setAddress(DestinationName.format(created))));
        } else if (source.getAddress() == null) {
            throw new ProtocolException(Reason.DESTINATION_INVALID, "The source has no address");
        }
        Resolved resolved =
                describe(
                        client,
                        link,
                        DestinationName.parse(
                                source.getAddress(), Symbols.kindOf(source.getCapabilities())),
                        source);
        boolean needsClientId = resolved.has(Option.DURABLE) && !resolved.has(Option.SHARED);
        return (needsClientId ? client.claim() : Client.DONE).thenApply(_ -> resolved);
    }

    /** A link without a source asks for its durable subscription, usually to delete it. */
    private static CompletionStage<Resolved> lookUp(Client client, Sender link) {
        boolean isGlobal = Symbols.contains(link.getRemoteDesiredCapabilities(), Symbols.GLOBAL);
        return (isGlobal ? Client.DONE : client.claim())
                .thenCompose(_ ->
                        client.queues.findSubscription(
                                isGlobal ? sharedName(link) : link.getName(), isGlobal))
                .thenApply(found -> {
                    Source source =
                            new Source()
                                    .setAddress(DestinationName.format(found.address()))
                                    .setCapabilities(Symbols.TOPIC)
                                    .setDurable(TerminusDurability.UNSETTLED_STATE)
                                    .setExpiryPolicy(TerminusExpiryPolicy.NEVER);
                    if (!found.selector().isEmpty()) {
                        source.setFilter(
                                Map.of(
                                        Symbol.valueOf("jms-selector"),
                                        new Filter(SELECTOR_CODE, found.selector())));
                    }
                    return new Resolved(found, source, (byte) 0);
                });
    }

    private static Resolved describe(
            Client client, Sender link, DestinationName named, Source source) {
        // As with ActiveMQ, the link's credit takes the place of the option prefetchSize.
        QueueAddress address = named.address();
        DestinationName.checkRetroactive(isSet(named, "retroactive"), address);
        Set<Option> options = EnumSet.noneOf(Option.class);
        if (isSet(named, "exclusive")) {
            options.add(Option.EXCLUSIVE);
        }
        if (isSet(named, "noLocal")) {
            options.add(Option.NO_LOCAL);
        }
        String selector = named.options().getOrDefault("selector", "");
        for (Map.Entry<Symbol, Object> filter :
                Objects.requireNonNullElse(source.getFilter(), Map.<Symbol, Object>of())
                        .entrySet()) {
            switch (filter.getValue()) {
                case DescribedType type
                        when is(type, SELECTOR, SELECTOR_CODE)
                                && type.getDescribed() instanceof String text ->
                        selector =
                                selector.isEmpty() ? text : "(" + selector + ") AND (" + text + ")";
                case DescribedType type when is(type, NO_LOCAL, NO_LOCAL_CODE) ->
                        options.add(Option.NO_LOCAL);
                case null -> {}
                default -> throw Errors.unsupported("The filter " + filter.getKey());
            }
        }
        String name = "";
        if (address.kind() == Kind.TOPIC
                || (address.kind() == Kind.TEMPORARY_TOPIC && !source.isDynamic())) {
            if (source.getDurable() != null && source.getDurable() != TerminusDurability.NONE) {
                options.add(Option.DURABLE);
                name = link.getName();
            }
            if (Symbols.contains(source.getCapabilities(), Symbols.SHARED)) {
                options.add(Option.SHARED);
                name = sharedName(link);
                if (!client.isSole()
                        || Symbols.contains(source.getCapabilities(), Symbols.GLOBAL)) {
                    options.add(Option.GLOBAL);
                }
            }
        }
        return new Resolved(
                new ConsumerRequest(address, selector, name, options),
                source,
                Byte.parseByte(named.options().getOrDefault("priority", "0")));
    }

    private static boolean isSet(DestinationName name, String option) {
        return Boolean.parseBoolean(name.options().get(option));
    }

    private static boolean is(DescribedType filter, Symbol name, UnsignedLong code) {
        return name.equals(filter.getDescriptor()) || code.equals(filter.getDescriptor());
    }

    /** The links of one shared subscription differ in what follows a bar. */
    private static String sharedName(Sender link) {
        return link.getName().split("\\|", 2)[0];
    }

    private record Filter(Object getDescriptor, Object getDescribed) implements DescribedType {}
}
