<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.waggle</groupId>
    <artifactId>shared-model</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>protocol</artifactId>
  <packaging>jar</packaging>
  <description>The messages between managers and agents</description>

  <properties>
    <!-- Another JVM would take longer to start than it saves. -->
    <waggle.unit.jvms>1</waggle.unit.jvms>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>model</artifactId>
    </dependency>
    <dependency>
      <groupId>io.soabase.record-builder</groupId>
      <artifactId>record-builder-core</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
