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
  <artifactId>node</artifactId>
  <packaging>jar</packaging>
  <description>What manager, agent and command line share on a host</description>

  <dependencies>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>model</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>protocol</artifactId>
    </dependency>
    <dependency>
      <!-- For SocketLink, which only the WARs use. -->
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
      <optional>true</optional>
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
      <resource>
        <directory>src/main/resources</directory>
        <filtering>true</filtering>
        <includes>
          <include>**/version</include>
        </includes>
      </resource>
      <resource>
        <directory>src/main/resources</directory>
        <excludes>
          <exclude>**/version</exclude>
        </excludes>
      </resource>
    </resources>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <!-- The launcher needs the HTTP client on the server's class path. The rest of this module must
               stay off it: each WAR has its own copy. -->
          <execution>
            <id>http</id>
            <goals>
              <goal>jar</goal>
            </goals>
            <configuration>
              <classifier>http</classifier>
              <includes>
                <include>dev/waggle/node/LocalHttp*.class</include>
                <include>dev/waggle/node/HttpAnswer*.class</include>
                <include>dev/waggle/node/http/Http*.class</include>
              </includes>
            </configuration>
          </execution>
          <!-- Fixtures for the tests of other modules. -->
          <execution>
            <id>fixtures</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <!-- Other modules depend on this jar, also in a build that compiles no tests. -->
              <skip>false</skip>
              <skipIfEmpty>false</skipIfEmpty>
              <includes>
                <include>dev/waggle/testing/*.class</include>
              </includes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
