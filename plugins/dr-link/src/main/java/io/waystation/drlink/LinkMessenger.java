package io.waystation.drlink;

import io.waystation.drlink.net.LinkClient;
import io.waystation.drlink.net.LinkKeys;
import io.waystation.drlink.protocol.RemoteNode;
import io.waystation.internal.site.SiteKeys;
import io.waystation.internal.site.SiteMessenger;

import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * Carries management messages to other nodes' link ports. It has its own connections, because a
 * mirror sends its first message before it has a link. Thread-safe.
 */
@Component(service = SiteMessenger.class)
public final class LinkMessenger implements SiteMessenger {
    private static final int CLIENTS_MAX = 16;

    private record Target(SiteKeys keys, String address) {}

    /** The most recently used client is the last one. */
    private final SequencedMap<Target, LinkClient> clients = new LinkedHashMap<>();

    @Activate
    public LinkMessenger() {}

    @Override
    public String send(SiteKeys keys, String address, String message) {
        return new RemoteNode(client(new Target(keys, address))).manage(message);
    }

    private synchronized LinkClient client(Target target) {
        LinkClient client = clients.get(target);
        if (client == null) {
            client = new LinkClient(LinkOptions.address(target.address), LinkKeys.of(target.keys));
        }
        clients.putLast(target, client);
        if (clients.size() > CLIENTS_MAX) {
            clients.pollFirstEntry().getValue().close();
        }
        return client;
    }

    @Deactivate
    public synchronized void close() {
        clients.values().forEach(LinkClient::close);
        clients.clear();
    }
}
