package io.waystation.nameserver;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.tcp.LinkedAddresses;
import com.hazelcast.internal.server.tcp.LocalAddressRegistry;
import com.hazelcast.internal.util.AddressUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Keeps Hazelcast from binding one member's host name to another member. It would otherwise take
 * whoever answers at a name for that name's owner, and keep doing so after an outdated DNS record
 * has been corrected. All other calls go to Hazelcast's own registry. Thread-safe.
 */
final class MemberNames extends LocalAddressRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(MemberNames.class);

    private final Node node;
    private final LocalAddressRegistry registry;
    private final Supplier<List<String>> members;
    private final Set<Address> reported = ConcurrentHashMap.newKeySet();

    /** Creates the guard. {@code members} supplies the {@code host:port} of all members. */
    MemberNames(Node node, LocalAddressRegistry registry, Supplier<List<String>> members) {
        super(node.getLogger(MemberNames.class));
        this.node = node;
        this.registry = registry;
        this.members = members;
    }

    @Override
    public void register(UUID member, LinkedAddresses addresses) {
        Address own = addresses.getPrimaryAddress();
        List<Address> foreign =
                addresses.getAllAddresses().stream()
                        .filter(other -> !other.equals(own) && isListedName(other) && isListed(own))
                        .toList();
        if (foreign.isEmpty()) {
            reported.remove(own);
            registry.register(member, addresses);
            return;
        }
        registry.register(member, LinkedAddresses.getResolvedAddresses(own));
        closeOlderConnections(member);
        for (Address name : foreign) {
            if (reported.add(name)) {
                LOG.warn(
                        "The name server {} answers at the address of {}; waiting for DNS to"
                                + " correct that",
                        own.getHost(),
                        name.getHost());
            }
            if (!node.getClusterService().isJoined()) {
                // A starting member would otherwise wait for that name's consent.
                node.getJoiner().blacklist(name, false);
            }
        }
    }

    /** Hazelcast connects to an unbound name again and again, and would keep every connection. */
    private void closeOlderConnections(UUID member) {
        node.getServer().getConnections().stream()
                .filter(connection -> member.equals(connection.getRemoteUuid()))
                .sorted(Comparator.comparingLong(ServerConnection::getStartTime).reversed())
                .skip(1)
                .toList()
                .forEach(connection -> connection.close("A newer connection replaces it", null));
    }

    private boolean isListedName(Address address) {
        return !AddressUtil.isIpAddress(address.getHost()) && isListed(address);
    }

    private boolean isListed(Address address) {
        return members.get().stream()
                .map(AddressUtil::getAddressHolder)
                .anyMatch(listed ->
                        listed.getAddress().equals(address.getHost())
                                && listed.getPort() == address.getPort());
    }

    @Override
    public void tryRemoveRegistration(UUID member, Address primary) {
        registry.tryRemoveRegistration(member, primary);
    }

    @Override
    public @Nullable UUID uuidOf(Address address) {
        return registry.uuidOf(address);
    }

    @Override
    public @Nullable LinkedAddresses linkedAddressesOf(UUID member) {
        return registry.linkedAddressesOf(member);
    }

    @Override
    public @Nullable Address getPrimaryAddress(UUID member) {
        return registry.getPrimaryAddress(member);
    }

    @Override
    public void reset() {
        registry.reset();
    }

    @Override
    public void setLocalUuid(UUID member) {
        registry.setLocalUuid(member);
    }

    @Override
    public Set<Address> getLocalAddresses() {
        return registry.getLocalAddresses();
    }
}
