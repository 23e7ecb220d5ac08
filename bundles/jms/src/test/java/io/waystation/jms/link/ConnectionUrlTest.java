package io.waystation.jms.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import javax.jms.JMSException;

class ConnectionUrlTest {
    @Test
    void readsServersAndOptions() throws Exception {
        ConnectionUrl url =
                ConnectionUrl.parse(
                        " waystation://a:1, b;[::1]:2/?clientId=x%26y&user=u&password=a+b== ");
        assertEquals(List.of("a:1", "b:9876", "[::1]:2"), url.nameServers());
        assertEquals("x&y", url.clientId());
        assertEquals("a+b==", url.credentials(null, null).orElseThrow().secretKey());
        assertEquals("other", url.credentials("other", "key").orElseThrow().accessKey());
        assertEquals("waystation://a:1,b:9876,[::1]:2", url.toString());
    }

    /** An empty column stands for no limit. */
    @ParameterizedTest
    @CsvSource({
        "'', , 120000",
        "failoverTimeoutMs=-1, , ",
        "failoverTimeoutMs=600000, 600000, ",
        "callTimeoutMs=-1, , ",
        "failoverTimeoutMs=600000&callTimeoutMs=5000, 600000, 5000"
    })
    void onlyCallsTimeOutUnlessAFailoverTimeoutIsSet(String options, Long failoverMs, Long callMs)
            throws Exception {
        ConnectionUrl url = ConnectionUrl.parse("waystation://a?" + options);
        assertEquals(
                failoverMs == null ? ConnectionUrl.UNLIMITED : failoverMs, url.failoverTimeoutMs());
        assertEquals(callMs == null ? ConnectionUrl.UNLIMITED : callMs, url.callTimeoutMs());
    }

    @ParameterizedTest
    @CsvSource({
        "tcp://a:61616, must start with",
        "waystation://, host:port",
        "waystation://a:99999, host:port",
        "waystation://a:x, host:port",
        "waystation://u:SECRET@a, credentials",
        "waystation://a;password=SECRET, credentials",
        "waystation://a?password=x&SECRET, name=value",
        "waystation://a?password=%SECRET, malformed escape",
        "waystation://a?prefetch=-1, prefetch must be",
        "waystation://a?prefetch=1&prefetch=2, twice",
        "waystation://a?ssl=true, unknown option",
        "waystation://a?zone=, zone must be",
        "waystation://a?tls=on, true or false",
        "waystation://a?tls=false&trustStore=x, requires tls=true",
        "waystation://a?trustStorePassword=SECRET, requires tls=true",
        "waystation://a?allowedClasses=a/b, allowedClasses"
    })
    void explainsMistakesWithoutRevealingThePassword(String url, String explanation) {
        JMSException error = assertThrows(JMSException.class, () -> ConnectionUrl.parse(url));
        assertTrue(error.getMessage().contains(explanation), error.getMessage());
        assertFalse(error.getMessage().contains("SECRET"));
        assertInstanceOf(IllegalArgumentException.class, error.getLinkedException());
    }
}
