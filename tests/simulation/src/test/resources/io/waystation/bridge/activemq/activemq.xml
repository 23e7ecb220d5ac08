<?xml version="1.0" encoding="UTF-8"?>
<!-- The broker of a shop. <queue physicalName="COMMENTED"/> -->
<beans xmlns="http://www.springframework.org/schema/beans">
  <bean class="org.springframework.beans.factory.config.PropertyPlaceholderConfigurer">
    <property name="location" value="file:${activemq.conf}/shop.properties"/>
  </bean>
  <broker xmlns="http://activemq.apache.org/schema/core" brokerName="shop"
          offlineDurableSubscriberTimeout="604800000" schedulePeriodForDestinationPurge="10000">
    <destinations>
      <queue physicalName="${orders}.IN"/>
      <topic name="prices" physicalName="PRICES.EU, PRICES.Zürich"/>
    </destinations>
    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <policyEntry queue="ORDERS.>" prioritizedMessages="true"
                       sendFailIfNoSpace="true">
            <deadLetterStrategy>
              <individualDeadLetterStrategy queuePrefix="DLQ." processExpired="false"/>
            </deadLetterStrategy>
          </policyEntry>
          <policyEntry queue="ORDERS.REPLIES.*" gcInactiveDestinations="true" inactiveTimeoutBeforeGC="30000"/>
          <policyEntry topic=">" alwaysRetroactive="true">
            <pendingMessageLimitStrategy>
              <constantPendingMessageLimitStrategy limit="500"/>
            </pendingMessageLimitStrategy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>
    <plugins>
      <jaasAuthenticationPlugin configuration="shop"/>
      <authorizationPlugin>
        <map>
          <authorizationMap>
            <authorizationEntries>
              <authorizationEntry queue="ORDERS.>" read="billing" write="shops" admin="billing, shops"/>
              <authorizationEntry queue="*.REPLIES.*" read="shops" admin="shops"/>
              <authorizationEntry topic="ActiveMQ.Advisory.>" read="*" write="*" admin="*"/>
            </authorizationEntries>
          </authorizationMap>
        </map>
      </authorizationPlugin>
    </plugins>
    <persistenceAdapter><kahaDB directory="${activemq.data}/kahadb"/></persistenceAdapter>
    <teleporter range="far"/>
  </broker>
  <import resource="jetty.xml"/>
</beans>
