package io.waystation.jmstests.spec;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import javax.jms.InvalidSelectorException;
import javax.jms.JMSException;
import javax.jms.Message;
import javax.jms.MessageConsumer;

/** Tests message selectors (JMS 2.0, chapter 3). */
class SelectorTest extends SpecFixture {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "n = 5",
                "n = 5.0",
                "n * 2 + 1 = 11",
                "-n < 0",
                "n between 5 and 6",
                "price > 1.4E0",
                "flag",
                "flag = TRUE",
                "word = 'it''s_1'",
                "word LIKE 'it_s%'",
                "word LIKE '%!_1' ESCAPE '!'",
                "digits IN ('4', '5')",
                "absent IS NULL",
                "absent = 1 OR n = 5",
                "JMSPriority = 4",
                "JMSType = 'car'",
                "JMSDeliveryMode = 'PERSISTENT'",
                "JMSMessageID IS NOT NULL",
                "JMSCorrelationID = 'c'",
                "JMSTimestamp > 0"
            })
    void matches(String selector) throws Exception {
        expect(sendSampleTo(selector), "sample");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "N = 5",
                "digits = 5",
                "n NOT BETWEEN 1 AND 9",
                "absent = 1",
                "absent NOT IN ('a')",
                "absent NOT LIKE 'a'",
                "NOT (absent > 1)",
                "word LIKE 'IT%'",
                "FALSE"
            })
    void leavesOtherMessagesInTheQueue(String selector) throws Exception {
        expect(sendSampleTo(selector));
        expectInQueue("sample");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"=TEST 'test'", "n =", "(n = 1", "word = 'open", "word LIKE 5", "n == 1"})
    void rejectsInvalidSyntax(String selector) throws Exception {
        assertEachThrows(
                InvalidSelectorException.class,
                () -> session.createConsumer(queue, selector),
                () -> session.createConsumer(topic, selector),
                () -> session.createBrowser(queue, selector),
                () -> session.createSharedDurableConsumer(topic, name, selector));
        expect(sendSampleTo(null), "sample");
    }

    private MessageConsumer sendSampleTo(String selector) throws JMSException {
        Message message = session.createTextMessage("sample");
        message.setIntProperty("n", 5);
        message.setDoubleProperty("price", 1.5);
        message.setBooleanProperty("flag", true);
        message.setStringProperty("word", "it's_1");
        message.setStringProperty("digits", "5");
        message.setJMSType("car");
        message.setJMSCorrelationID("c");
        session.createProducer(queue).send(message);
        return session.createConsumer(queue, selector);
    }
}
