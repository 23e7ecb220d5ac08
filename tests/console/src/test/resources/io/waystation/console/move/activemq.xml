<?xml version="1.0" encoding="UTF-8"?>
<!-- The broker of a shop. Classic runs with this file, and Waystation imports it. -->
<beans xmlns="http://www.springframework.org/schema/beans"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="http://www.springframework.org/schema/beans http://www.springframework.org/schema/beans/spring-beans.xsd
                           http://activemq.apache.org/schema/core http://activemq.apache.org/schema/core/activemq-core.xsd">
  <bean class="org.springframework.context.support.PropertySourcesPlaceholderConfigurer">
    <property name="locations" value="file:${activemq.conf}/ports.properties"/>
  </bean>

  <broker xmlns="http://activemq.apache.org/schema/core" brokerName="shop" useJmx="false"
          dataDirectory="${activemq.data}" schedulerSupport="true">
    <destinations>
      <queue physicalName="Consumer.Billing.VirtualTopic.Prices"/>
      <queue physicalName="Consumer.Web.VirtualTopic.Prices"/>
    </destinations>

    <destinationInterceptors>
      <virtualDestinationInterceptor>
        <virtualDestinations>
          <virtualTopic name="VirtualTopic.>" prefix="Consumer.*."/>
          <compositeQueue name="SHOP.INVOICES" forwardOnly="false">
            <forwardTo>
              <queue physicalName="SHOP.ARCHIVE"/>
            </forwardTo>
          </compositeQueue>
        </virtualDestinations>
      </virtualDestinationInterceptor>
    </destinationInterceptors>

    <destinationPolicy>
      <policyMap>
        <policyEntries>
          <policyEntry queue="ORDERS.>" producerFlowControl="true" memoryLimit="20mb"/>
          <policyEntry topic=">">
            <pendingMessageLimitStrategy>
              <constantPendingMessageLimitStrategy limit="1000"/>
            </pendingMessageLimitStrategy>
          </policyEntry>
        </policyEntries>
      </policyMap>
    </destinationPolicy>

    <persistenceAdapter>
      <kahaDB directory="${activemq.data}/kahadb"/>
    </persistenceAdapter>

    <plugins>
      <jaasAuthenticationPlugin configuration="activemq"/>
      <authorizationPlugin>
        <map>
          <authorizationMap>
            <authorizationEntries>
              <authorizationEntry queue=">" read="admins" write="admins" admin="admins"/>
              <authorizationEntry topic=">" read="admins" write="admins" admin="admins"/>
              <authorizationEntry queue="ORDERS.>" read="shops" write="shops" admin="shops"/>
              <authorizationEntry queue="SHOP.>" read="shops" write="shops" admin="shops"/>
              <authorizationEntry queue="REPORTS" read="analysts" write="shops" admin="shops, analysts"/>
              <authorizationEntry queue="SHOP.FORECASTS" write="analysts" admin="analysts"/>
              <authorizationEntry queue="SHOP.CLICKS" write="visitors" admin="visitors"/>
              <authorizationEntry topic="VirtualTopic.Prices" write="shops" admin="shops"/>
              <authorizationEntry queue="Consumer.Billing.>" read="shops" admin="shops"/>
              <authorizationEntry queue="Consumer.Web.>" read="visitors" admin="visitors"/>
              <authorizationEntry topic="ActiveMQ.Advisory.>" read="*" write="*" admin="*"/>
            </authorizationEntries>
          </authorizationMap>
        </map>
      </authorizationPlugin>
    </plugins>

    <transportConnectors>
      <transportConnector name="openwire" uri="tcp://127.0.0.1:${port.openwire}?maximumConnections=1000"/>
      <transportConnector name="stomp" uri="stomp://127.0.0.1:${port.stomp}?maximumConnections=1000"/>
      <transportConnector name="ws" uri="ws://127.0.0.1:${port.ws}?maximumConnections=1000"/>
    </transportConnectors>
  </broker>
</beans>
