<?xml version="1.0" encoding="UTF-8"?>
<persistence xmlns="https://jakarta.ee/xml/ns/persistence"
             xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
             xsi:schemaLocation="https://jakarta.ee/xml/ns/persistence https://jakarta.ee/xml/ns/persistence/persistence_3_0.xsd"
             version="3.0">
  <!-- Opened by the node itself, on a thread of its own: a database must not hold up a start.
       Not in persistence.xml, which a server would deploy: Payara would then open its default H2 on
       every address, and WildFly would fail because it lacks EclipseLink. -->
  <persistence-unit name="waggle-history" transaction-type="RESOURCE_LOCAL">
    <provider>org.eclipse.persistence.jpa.PersistenceProvider</provider>
    <class>dev.waggle.manager.adapter.history.HistoryEntity</class>
    <class>dev.waggle.manager.adapter.history.HistoryEntityKey</class>
    <class>dev.waggle.manager.adapter.history.ProgressEntity</class>
    <exclude-unlisted-classes>true</exclude-unlisted-classes>
    <shared-cache-mode>NONE</shared-cache-mode>
    <validation-mode>NONE</validation-mode>
    <properties>
      <property name="eclipselink.weaving" value="false"/>
      <property name="eclipselink.jdbc.batch-writing" value="JDBC"/>
      <!-- Failures arrive as exceptions, which the node logs in one line. -->
      <property name="eclipselink.logging.level" value="OFF"/>
    </properties>
  </persistence-unit>
</persistence>
