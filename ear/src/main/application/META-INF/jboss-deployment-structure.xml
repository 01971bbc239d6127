<?xml version="1.0" encoding="UTF-8"?>
<jboss-deployment-structure xmlns="urn:jboss:deployment-structure:1.3">
  <!-- The WARs have libraries in common, and each must load its own. -->
  <ear-subdeployments-isolated>true</ear-subdeployments-isolated>
  <ear-exclusions-cascaded-to-subdeployments>true</ear-exclusions-cascaded-to-subdeployments>
  <deployment>
    <!-- These would offer the history's JDBC drivers to the server's data sources. -->
    <exclude-subsystems>
      <subsystem name="datasources"/>
      <subsystem name="resource-adapters"/>
    </exclude-subsystems>
    <!-- The server's Jackson would come before the WARs' newer one. -->
    <exclusions>
      <module name="com.fasterxml.jackson.core.jackson-annotations"/>
      <module name="com.fasterxml.jackson.core.jackson-core"/>
      <module name="com.fasterxml.jackson.core.jackson-databind"/>
      <module name="com.fasterxml.jackson.datatype.jackson-datatype-jdk8"/>
      <module name="com.fasterxml.jackson.datatype.jackson-datatype-jsr310"/>
      <module name="com.fasterxml.jackson.jakarta.jackson-jakarta-json-provider"/>
      <module name="org.jboss.resteasy.resteasy-jackson2-provider"/>
    </exclusions>
  </deployment>
</jboss-deployment-structure>
