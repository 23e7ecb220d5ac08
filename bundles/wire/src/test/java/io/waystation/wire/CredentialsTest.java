package io.waystation.wire;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

import org.apache.rocketmq.remoting.protocol.SerializeType;
import org.apache.rocketmq.remoting.protocol.header.SendMessageRequestHeaderV2;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.Map;
import java.util.TreeMap;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

class CredentialsTest {

    private static final String SECRET = "sécret of the shop";
    private static final Credentials SHOP = new Credentials("shop", SECRET);
    private static final byte[] BODY = "héllo".getBytes(StandardCharsets.UTF_8);

    /** Computes the reference signature from a sorted map of field values. */
    private static String signature(Map<String, String> fields, byte[] body)
            throws GeneralSecurityException {
        StringBuilder values = new StringBuilder();
        new TreeMap<>(fields)
                .forEach((name, value) -> values.append(name.equals("Signature") ? "" : value));
        Mac mac = Mac.getInstance("HmacSHA1");
        mac.init(new SecretKeySpec(SECRET.getBytes(StandardCharsets.UTF_8), "HmacSHA1"));
        mac.update(values.toString().getBytes(StandardCharsets.UTF_8));
        return Base64.getEncoder().encodeToString(mac.doFinal(body));
    }

    /** With the binary header, RocketMQ's client writes the fields of a signed request twice. */
    @ParameterizedTest
    @EnumSource
    void verifiesRocketMqSignature(Serialization serialization) throws Exception {
        SendMessageRequestHeaderV2 header = new SendMessageRequestHeaderV2();
        header.setA("group");
        header.setB("topic");
        header.setC("TBW102");
        header.setD(4);
        header.setE(-1);
        header.setF(1);
        header.setG(1_700_000_000_000L);
        header.setH(7);
        header.setI("KEYS\u0001\"k\\\u0002TAGS\u0001ü\u0002");
        org.apache.rocketmq.remoting.protocol.RemotingCommand request =
                org.apache.rocketmq.remoting.protocol.RemotingCommand.createRequestCommand(
                        RequestCode.SEND_MESSAGE_V2, header);
        request.setSerializeTypeCurrentRPC(
                serialization == Serialization.JSON ? SerializeType.JSON : SerializeType.ROCKETMQ);
        request.setBody(BODY);
        request.addExtField("AccessKey", "shop");
        request.makeCustomHeaderToNet();
        request.addExtField("Signature", signature(request.getExtFields(), BODY));
        ByteBuffer encoded = request.encode();
        byte[] frame = new byte[encoded.remaining()];
        encoded.get(frame);
        RemotingCommand read = FrameCodecTest.decoded(frame);
        assertEquals("shop", Credentials.accessKeyOf(read));
        assertTrue(SHOP.haveSigned(read));
        assertFalse(new Credentials("shop", "another secret").haveSigned(read));
    }

    @Test
    void signsLikeRocketMq() throws Exception {
        RemotingCommand request =
                RemotingCommand.request(RequestCode.SEND_MESSAGE_V2)
                        .add("b", "topic")
                        .add("a", "group")
                        .add("e", 3)
                        .withBody(BODY);
        SHOP.sign(request);
        assertEquals(
                signature(Map.of("a", "group", "b", "topic", "e", "3", "AccessKey", "shop"), BODY),
                request.requiredText("Signature"));
    }

    @Test
    void detectsModificationAfterSigning() {
        assertTrue(SHOP.haveSigned(signed()));
        assertFalse(SHOP.haveSigned(signed().withBody(new byte[] {1})));
        assertFalse(
                SHOP.haveSigned(signed().add("topic", "another")),
                "the last occurrence of a field is signed");
        assertFalse(SHOP.haveSigned(signed().remove("topic")));
        assertFalse(SHOP.haveSigned(signed().remove("Signature")));
    }

    private static RemotingCommand signed() {
        RemotingCommand request =
                RemotingCommand.request(RequestCode.PULL_MESSAGE)
                        .add("topic", "orders")
                        .withBody(BODY);
        SHOP.sign(request);
        return request;
    }

    @Test
    void verifiesCompositeAndDirectBodies() {
        ByteBuf direct = Unpooled.directBuffer().writeBytes(BODY, 0, 3);
        ByteBuf rest = Unpooled.wrappedBuffer(BODY, 3, BODY.length - 3);
        RemotingCommand request = signed().withBody(Unpooled.wrappedBuffer(direct, rest));
        assertTrue(SHOP.haveSigned(request));
        request.release();
    }

    @Test
    void roundTripsThroughFile(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("tools.yml"), SHOP.text());
        assertEquals(SHOP.text(), Credentials.read(file).text());
        assertFalse(SHOP.toString().contains(SECRET));
        Files.writeString(file, "accessKey: shop\n");
        assertThrows(IllegalArgumentException.class, () -> Credentials.read(file));
    }
}
