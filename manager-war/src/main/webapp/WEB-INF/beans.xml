<?xml version="1.0" encoding="UTF-8"?>
<beans xmlns="https://jakarta.ee/xml/ns/jakartaee"
       xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
       xsi:schemaLocation="https://jakarta.ee/xml/ns/jakartaee https://jakarta.ee/xml/ns/jakartaee/beans_4_0.xsd"
       version="4.0" bean-discovery-mode="annotated">
  <!-- In the EAR: the server's /health and /metrics are those of its other applications. -->
  <scan>
    <exclude name="dev.waggle.manager.app.ManagerProbes">
      <if-class-available name="dev.waggle.hosted.Hosted"/>
    </exclude>
    <exclude name="dev.waggle.manager.app.ManagerLiveness">
      <if-class-available name="dev.waggle.hosted.Hosted"/>
    </exclude>
    <exclude name="dev.waggle.manager.app.ManagerGauges">
      <if-class-available name="dev.waggle.hosted.Hosted"/>
    </exclude>
  </scan>
</beans>
