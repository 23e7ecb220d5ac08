package io.waystation.bridge.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.jms.destination.WaystationQueue;
import io.waystation.wire.jms.JmsAddress;
import io.waystation.wire.jms.ReplyAliases;

import org.junit.jupiter.api.Test;

import javax.jms.JMSException;
import javax.jms.MessageFormatException;

final class ReturnAddressesTest {
    private final ReturnAddresses addresses = new ReturnAddresses("key");

    @Test
    void keepsTheAliasesOfFeatureLevel4() throws JMSException {
        JmsAddress alias = addresses.aliasOf(new WaystationQueue("R"));
        assertEquals(
                "waystation-temp:via:5d5d139563c95b5967b9bd9a:bcaf67393cc0bf8d1cd931e5qR",
                alias.name());
        assertEquals(addresses.queue(), ReplyAliases.queueOf(alias));
        assertNull(ReplyAliases.queueOf(JmsAddress.queue(alias.name())));
    }

    @Test
    void takesNamesOfUpTo185Characters() throws JMSException {
        assertTrue(addresses.aliasOf(new WaystationQueue("R".repeat(185))).isTemporary());
        assertThrows(
                MessageFormatException.class,
                () -> addresses.aliasOf(new WaystationQueue("R".repeat(186))));
    }
}
