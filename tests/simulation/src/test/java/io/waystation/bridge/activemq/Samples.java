package io.waystation.bridge.activemq;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.waystation.broker.jms.selector.Selector;
import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.security.acl.NewClientUser;
import io.waystation.spi.text.Text;
import io.waystation.wire.WireException;
import io.waystation.wire.jms.MessageRoute;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The files of the tests. */
final class Samples {
    static final List<String> SHOP =
            List.of(
                    "activemq.xml",
                    "login.config",
                    "users.properties",
                    "groups.properties",
                    "shop.properties");

    private Samples() {}

    static Map<String, byte[]> shop() {
        Map<String, byte[]> files = new LinkedHashMap<>();
        for (String name : SHOP) {
            try (InputStream in = Samples.class.getResourceAsStream(name)) {
                files.put(name, in.readAllBytes());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return files;
    }

    /** Returns the shop's files with one replacement. */
    static Map<String, byte[]> shop(String file, String text, String replacement) {
        Map<String, byte[]> files = shop();
        String before = new String(files.get(file), StandardCharsets.UTF_8);
        assertTrue(before.contains(text), text);
        files.put(file, before.replace(text, replacement).getBytes(StandardCharsets.UTF_8));
        return files;
    }

    /** Reads files that are given as names and contents in turn. */
    static Installation read(String... namesAndContents) {
        Map<String, byte[]> files = new LinkedHashMap<>();
        for (int i = 0; i < namesAndContents.length; i += 2) {
            files.put(
                    namesAndContents[i], namesAndContents[i + 1].getBytes(StandardCharsets.UTF_8));
        }
        return read(files);
    }

    static Installation read(Map<String, byte[]> files) {
        return Installation.read(files, List.of(), Samples::checkSelector);
    }

    static void checkSelector(MessageRoute route) {
        try {
            Selector _ = Selector.parse(route.selector());
        } catch (WireException e) {
            throw new ManagementException(Reason.INVALID, Text.of(e), e);
        }
    }

    static Installation broker(String content) {
        return read("activemq.xml", "<beans><broker>" + content + "</broker></beans>");
    }

    /** Returns the line, the result and the code of each item of the first file. */
    static List<String> summary(Installation installation) {
        String first = installation.items().getFirst().file();
        return installation.items().stream()
                .filter(item -> item.file().equals(first))
                .map(item ->
                        (item.line() + " " + item.result() + " " + item.detail().code()).strip())
                .toList();
    }

    static List<String> risks(Installation installation) {
        return installation.risks().stream().map(Text::code).toList();
    }

    static Map<String, String> secretKeys(Installation installation) {
        return installation.users().stream()
                .collect(
                        Collectors.toMap(
                                each -> each.user().accessKey(), NewClientUser::secretKey));
    }
}
