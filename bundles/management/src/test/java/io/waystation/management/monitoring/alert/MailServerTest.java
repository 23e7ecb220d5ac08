package io.waystation.management.monitoring.alert;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;

import io.waystation.management.ManagementException;
import io.waystation.management.ManagementException.Reason;
import io.waystation.management.core.outbound.Outbound;
import io.waystation.management.core.state.Setting;

import jakarta.mail.internet.InternetAddress;
import jakarta.mail.internet.MimeMessage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.net.URI;
import java.util.Map;

/** Tests mail delivery against an embedded SMTP server. */
final class MailServerTest {
    private final GreenMail server =
            new GreenMail(
                    new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP)
                            .startTlsEnabled(false));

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
        return new MailServer(
                uri, user, "secret", "", "ops@example.org, night@example.org", "", Outbound.NONE);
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
    void encodesChineseNamesInHeaders() throws Exception {
        URI uri = URI.create("smtp://127.0.0.1:" + server.getSmtp().getPort());
        String to = "张三 <zhang@example.org>，\"李四, 运维\"<li@example.org>；wang@例子.example";
        SettingValues.check(Setting.MAIL_TO, to);
        new MailServer(uri, "", "", "消息队列 <mq@example.org>", to, "", Outbound.NONE)
                .send(Map.of("text", "2 begun\nfirst\nsecond"));
        assertTrue(server.waitForIncomingEmail(3));
        MimeMessage mail = server.getReceivedMessages()[0];
        assertTrue((mail.getHeader("From", "") + mail.getHeader("To", "")).matches("\\p{ASCII}+"));
        assertEquals("消息队列", ((InternetAddress) mail.getFrom()[0]).getPersonal());
        assertEquals("张三", ((InternetAddress) mail.getAllRecipients()[0]).getPersonal());
        assertEquals("李四, 运维", ((InternetAddress) mail.getAllRecipients()[1]).getPersonal());
        assertEquals("wang@xn--fsqu00a.example", mail.getAllRecipients()[2].toString());
        assertEquals("2 begun", mail.getSubject());
        assertThrows(
                ManagementException.class,
                () -> SettingValues.check(Setting.MAIL_TO, "张三@example.org"));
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
