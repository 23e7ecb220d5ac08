package io.waystation.management.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;

import jakarta.mail.internet.MimeMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.util.Map;

/** Tests mail delivery against an embedded SMTP server. */
final class MailServerTest {
    private final GreenMail server =
            new GreenMail(new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP));

    @BeforeEach
    void open() {
        server.start();
    }

    @AfterEach
    void close() {
        server.stop();
    }

    private MailServer as(String user) {
        URI uri = URI.create("smtp://127.0.0.1:" + server.getSmtp().getPort());
        return new MailServer(uri, user, "secret", "", "ops@example.org, night@example.org", "");
    }

    @Test
    void mailsAlarmTextToAllRecipients() throws Exception {
        as("").send(Map.of("text", "Disk of n1 is 95 % full – 磁盘"));
        assertTrue(server.waitForIncomingEmail(2));
        MimeMessage mail = server.getReceivedMessages()[0];
        assertEquals("Disk of n1 is 95 % full – 磁盘", mail.getSubject());
        assertEquals("ops@example.org", mail.getFrom()[0].toString());
        assertTrue(mail.getContent().toString().contains("95 % full – 磁盘"));
        assertEquals("night@example.org", mail.getAllRecipients()[1].toString());
    }

    @Test
    void sendsNoPasswordWithoutEncryption() {
        ManagementException refused =
                assertThrows(ManagementException.class, () -> as("ops").send(Map.of("text", "x")));
        assertEquals(Reason.FAILED, refused.reason());
        assertTrue(String.valueOf(refused.getMessage()).contains("STARTTLS"), refused::getMessage);
        assertEquals(0, server.getReceivedMessages().length);
    }
}
