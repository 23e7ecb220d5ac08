package io.waystation.jms;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.ByteArrayInputStream;
import java.nio.charset.Charset;
import java.util.Properties;

import javax.jms.Queue;
import javax.naming.ConfigurationException;
import javax.naming.Context;

@SuppressWarnings("BanJNDI") // These JNDI lookups are safe, because the context is in memory.
class JndiPropertiesTest {
    @ParameterizedTest
    @CsvSource({
        "UTF-8, 订单, 订单",
        "UTF-8, voilà, voilà",
        "ISO-8859-1, voilà, voilà",
        "ISO-8859-1, \\u8ba2, 订"
    })
    void readsNamesInEitherEncoding(String charset, String written, String expected)
            throws Exception {
        Context context = load("queue." + written + "\u00a0=\u00a0" + written + " \r\n", charset);

        assertEquals(expected, ((Queue) context.lookup(expected)).getQueueName());
    }

    @Test
    void ignoresTrailingSpacesInTheUrlAndTheCredentials() throws Exception {
        Context context =
                load(
                        """
                        java.naming.provider.url = waystation://127.0.0.1?prefetch=5\s\s
                        java.naming.security.principal = shop\s
                        java.naming.security.credentials = s3cret-key \t
                        """,
                        "UTF-8");

        var factory = (WaystationConnectionFactory) context.lookup("ConnectionFactory");
        assertEquals("waystation://127.0.0.1?prefetch=5", factory.getUrl());
        assertEquals("shop", factory.getUser());
        assertEquals("s3cret-key", factory.getPassword());
    }

    @Test
    void ignoresNoBreakSpacesBetweenFactoryNames() throws Exception {
        Context context = load("connectionFactoryNames = first\u00a0,\u00a0second", "UTF-8");

        assertTrue(context.lookup("first") instanceof WaystationConnectionFactory);
        assertTrue(context.lookup("second") instanceof WaystationConnectionFactory);
    }

    @Test
    void refusesAQuotedName() {
        assertTrue(
                assertThrows(ConfigurationException.class, () -> load("queue.in = \"IN\"", "UTF-8"))
                        .getMessage()
                        .contains("queue.in: remove the quotes"));
    }

    private static Context load(String text, String charset) throws Exception {
        Properties properties = new Properties();
        properties.load(new ByteArrayInputStream(text.getBytes(Charset.forName(charset))));
        return new WaystationInitialContextFactory().getInitialContext(properties);
    }
}
