package io.waystation.system.packaging;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.system.packaging.Stranger.Outcome;
import io.waystation.system.server.Locations;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What a {@link Stranger} has printed. */
record Attempts(String output) {
    /** Returns the script that runs the stranger, in a directory with the node's {@code ca.pem}. */
    static String script(String host, List<String> ports) {
        return "%s/bin/java -XX:TieredStopAtLevel=1 -cp %s:$(echo %s/clients/waystation-jms-jakarta-*.jar) %s %s ca.pem %s 2> stranger.err"
                .formatted(
                        System.getProperty("java.home"),
                        System.getProperty("java.class.path"),
                        Locations.installation(),
                        Stranger.class.getName(),
                        host,
                        String.join(" ", ports));
    }

    /** Asserts that nothing was admitted, and that the ports for clients have said why. */
    void assertClosed(List<String> clientPorts) {
        assertEquals(Set.of(), with(Outcome.ADMITTED, ""), output);
        assertTrue(with(Outcome.REFUSED, "").containsAll(of(clientPorts)), output);
    }

    /** Also asserts that no request in plaintext got as far as the check of its keys. */
    void assertProtected(List<String> clientPorts) {
        assertClosed(clientPorts);
        assertEquals(Set.of(), with(Outcome.REFUSED, "plain"), output);
    }

    Set<String> with(Outcome outcome, String transport) {
        return matching(outcome + " (\\S+) " + transport);
    }

    Set<String> of(List<String> ports) {
        return matching("[A-Z]+ ((" + String.join("|", ports) + "):\\S+) ");
    }

    private Set<String> matching(String line) {
        Set<String> names = new TreeSet<>();
        Pattern.compile("(?m)^" + line)
                .matcher(output)
                .results()
                .forEach(each -> names.add(each.group(1)));
        return names;
    }
}
