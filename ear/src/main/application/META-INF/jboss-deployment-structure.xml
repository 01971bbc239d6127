<?xml version="1.0" encoding="UTF-8"?>
<jboss-deployment-structure xmlns="urn:jboss:deployment-structure:1.3">
  <!-- The WARs have libraries in common, and each must load its own. -->
  <ear-subdeployments-isolated>true</ear-subdeployments-isolated>
  <deployment>
    <!-- These would offer the history's JDBC drivers to the server's data sources. -->
    <exclude-subsystems>
      <subsystem name="datasources"/>
      <subsystem name="resource-adapters"/>
    </exclude-subsystems>
  </deployment>
</jboss-deployment-structure>
