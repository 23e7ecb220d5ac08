package io.waystation.simulation.openmessaging;

import static org.junit.jupiter.api.Assertions.assertSame;

import com.alipay.sofa.sofamq.client.PropertyKeyConst;

import io.openmessaging.api.Consumer;
import io.openmessaging.api.MessagingAccessPoint;
import io.openmessaging.api.OMS;
import io.openmessaging.api.Producer;
import io.openmessaging.api.PullConsumer;
import io.openmessaging.api.batch.BatchConsumer;
import io.openmessaging.api.order.OrderConsumer;
import io.openmessaging.api.order.OrderProducer;
import io.openmessaging.api.transaction.TransactionProducer;
import io.openmessaging.api.transaction.TransactionStatus;

import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

import java.util.Map;
import java.util.Properties;

/** Tests the driver's producers and consumers as Spring beans. */
final class DriverBeansTest {
    @Test
    void eachBeanIsFoundByItsType() {
        MessagingAccessPoint driver =
                OMS.builder().driver("sofamq").endpoint("127.0.0.1:9876").build(new Properties());
        Properties group = new Properties();
        group.setProperty(PropertyKeyConst.GROUP_ID, "GID_shop");
        Map<Class<?>, Object> beans =
                Map.of(
                        Producer.class,
                        driver.createProducer(group),
                        OrderProducer.class,
                        driver.createOrderProducer(group),
                        TransactionProducer.class,
                        driver.createTransactionProducer(group, _ -> TransactionStatus.Unknow),
                        Consumer.class,
                        driver.createConsumer(group),
                        OrderConsumer.class,
                        driver.createOrderedConsumer(group),
                        BatchConsumer.class,
                        driver.createBatchConsumer(group),
                        PullConsumer.class,
                        driver.createPullConsumer(group));
        DefaultListableBeanFactory spring = new DefaultListableBeanFactory();
        beans.forEach((type, bean) -> spring.registerSingleton(type.getName(), bean));
        beans.forEach((type, bean) -> assertSame(bean, spring.getBean(type)));
    }
}
