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
  <artifactId>compose</artifactId>
  <packaging>jar</packaging>
  <description>Loads and exports Compose files</description>

  <dependencies>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>model</artifactId>
    </dependency>
    <dependency>
      <groupId>org.snakeyaml</groupId>
      <artifactId>snakeyaml-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>model</artifactId>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <resources>
      <!-- The recipes that a project names as waggle:NAME. -->
      <resource>
        <directory>../../examples</directory>
        <targetPath>dev/waggle/compose/recipes</targetPath>
        <includes>
          <include>address/*</include>
          <include>backup/*</include>
          <include>postgres/*</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
