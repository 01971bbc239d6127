<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.waggle</groupId>
    <artifactId>waggle</artifactId>
    <version>0.7.0-SNAPSHOT</version>
  </parent>
  <artifactId>ear</artifactId>
  <packaging>ear</packaging>

  <properties>
    <node.dir>${project.build.directory}/node</node.dir>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>manager-war</artifactId>
      <type>war</type>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>agent-war</artifactId>
      <type>war</type>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>hosted</artifactId>
    </dependency>
    <!-- For the history. WildFly has none, and Liberty hides its own. -->
    <dependency>
      <groupId>org.eclipse.persistence</groupId>
      <artifactId>org.eclipse.persistence.jpa</artifactId>
      <exclusions>
        <exclusion>
          <groupId>jakarta.persistence</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- The agent reads these annotations itself, so the server need not have them. -->
    <dependency>
      <groupId>org.eclipse.microprofile.fault-tolerance</groupId>
      <artifactId>microprofile-fault-tolerance-api</artifactId>
      <version>${fault-tolerance.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- For target/node, not for the EAR. -->
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>launcher</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>cli</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
  </dependencies>

  <build>
    <finalName>waggle</finalName>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-ear-plugin</artifactId>
        <configuration>
          <version>10</version>
          <defaultLibBundleDir>lib</defaultLibBundleDir>
          <applicationName>waggle</applicationName>
          <initializeInOrder>true</initializeInOrder>
          <modules>
            <webModule>
              <groupId>dev.waggle</groupId>
              <artifactId>manager-war</artifactId>
              <bundleFileName>manager.war</bundleFileName>
              <contextRoot>/waggle</contextRoot>
            </webModule>
            <webModule>
              <groupId>dev.waggle</groupId>
              <artifactId>agent-war</artifactId>
              <bundleFileName>agent.war</bundleFileName>
              <contextRoot>/waggle-agent</contextRoot>
            </webModule>
          </modules>
        </configuration>
      </plugin>
      <!-- What bin/waggle starts: Payara Micro, its settings and the two WARs side by side. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>node-settings</id>
            <phase>package</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <outputDirectory>${node.dir}</outputDirectory>
              <changeDetection>always</changeDetection>
              <resources>
                <resource>
                  <directory>src/node</directory>
                  <excludes>
                    <exclude>version</exclude>
                  </excludes>
                </resource>
                <resource>
                  <directory>src/node</directory>
                  <includes>
                    <include>version</include>
                  </includes>
                  <filtering>true</filtering>
                </resource>
                <!-- bin/waggle prints the help from it. -->
                <resource>
                  <directory>../docs/reference</directory>
                  <includes>
                    <include>commands.md</include>
                  </includes>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>node</id>
            <phase>package</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <outputDirectory>${node.dir}</outputDirectory>
              <overWriteReleases>true</overWriteReleases>
              <overWriteSnapshots>true</overWriteSnapshots>
              <artifactItems>
                <artifactItem>
                  <groupId>fish.payara.extras</groupId>
                  <artifactId>payara-micro</artifactId>
                  <destFileName>payara-micro.jar</destFileName>
                  <!-- An earlier build may have left another version. -->
                  <overWrite>true</overWrite>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>manager-war</artifactId>
                  <type>war</type>
                  <destFileName>manager.war</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>agent-war</artifactId>
                  <type>war</type>
                  <destFileName>agent.war</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>launcher</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>up.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>cli</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>cli.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>model</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>model.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>protocol</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>protocol.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>compose</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>compose.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>node</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>node.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>dev.waggle</groupId>
                  <artifactId>node</artifactId>
                  <version>${project.version}</version>
                  <classifier>http</classifier>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>http.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-core</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>jackson-core.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.dataformat</groupId>
                  <artifactId>jackson-dataformat-cbor</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>jackson-dataformat-cbor.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>info.picocli</groupId>
                  <artifactId>picocli</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>picocli.jar</destFileName>
                </artifactItem>
                <!-- waggle stack loads Compose files. -->
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-databind</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>jackson-databind.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.core</groupId>
                  <artifactId>jackson-annotations</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>jackson-annotations.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>com.fasterxml.jackson.datatype</groupId>
                  <artifactId>jackson-datatype-jdk8</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>jackson-datatype-jdk8.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>org.snakeyaml</groupId>
                  <artifactId>snakeyaml-engine</artifactId>
                  <outputDirectory>${node.dir}/lib</outputDirectory>
                  <destFileName>snakeyaml-engine.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>software.amazon.cryptools</groupId>
                  <artifactId>AmazonCorrettoCryptoProvider</artifactId>
                  <version>${corretto-crypto.version}</version>
                  <classifier>linux-x86_64</classifier>
                  <outputDirectory>${node.dir}/lib/amd64</outputDirectory>
                  <destFileName>AmazonCorrettoCryptoProvider-${corretto-crypto.version}.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>software.amazon.cryptools</groupId>
                  <artifactId>AmazonCorrettoCryptoProvider</artifactId>
                  <version>${corretto-crypto.version}</version>
                  <classifier>linux-aarch_64</classifier>
                  <outputDirectory>${node.dir}/lib/aarch64</outputDirectory>
                  <destFileName>AmazonCorrettoCryptoProvider-${corretto-crypto.version}.jar</destFileName>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The server's libraries side by side: only so does the JVM take their classes from an archive
           (bin/waggle prepare). Once, since the archive knows them by the times of their files. A
           start without a node then writes our settings into the server's domain.xml, which spares
           every other start half a second. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unscanned</id>
            <phase>none</phase>
          </execution>
          <!-- Commands load lib/*, so a jar that only an earlier version had must go. -->
          <execution>
            <id>clear-lib</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete>
                  <fileset dir="${node.dir}/lib" includes="*.jar" erroronmissingdir="false"/>
                </delete>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>server</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:unless="ant:unless">
                <condition property="server.unpacked">
                  <and>
                    <uptodate srcfile="${project.basedir}/src/node/pre.asadmin"
                              targetfile="${node.dir}/server/domain.ready"/>
                    <uptodate srcfile="${project.basedir}/src/server/context.xml"
                              targetfile="${node.dir}/server/domain.ready"/>
                    <resourcecontains resource="${node.dir}/server/domain.ready"
                                      substring="${payara.version}"/>
                  </and>
                </condition>
                <sequential unless:set="server.unpacked">
                  <delete dir="${node.dir}/server"/>
                  <!-- Payara gives up if the machine's name does not resolve. -->
                  <exec executable="uname" outputproperty="machine" failonerror="true">
                    <arg value="-n"/>
                  </exec>
                  <echo file="${project.build.directory}/hosts" message="127.0.0.1 localhost ${machine}"/>
                  <java jar="${node.dir}/payara-micro.jar" fork="true" failonerror="true"
                        output="${project.build.directory}/server.log">
                    <jvmarg value="-Djdk.net.hosts.file=${project.build.directory}/hosts"/>
                    <arg value="--rootdir"/>
                    <arg value="${node.dir}/server"/>
                    <arg value="--outputlauncher"/>
                  </java>
                  <!-- Only asadmin's prompt and the PAM realm use the first two, and nothing uses Reactor. The server
                       opens every jar that the manifest lists, so they leave that, too. Its lines may break within a name. -->
                  <delete>
                    <fileset dir="${node.dir}/server/runtime" includes="jline*.jar,libpam4j*.jar,reactor-core.jar"/>
                  </delete>
                  <property name="launch" value="${project.build.directory}/launch"/>
                  <unzip src="${node.dir}/server/launch-micro.jar" dest="${launch}"/>
                  <replaceregexp file="${launch}/META-INF/MANIFEST.MF" flags="g" match="\r\n " replace=""/>
                  <replaceregexp file="${launch}/META-INF/MANIFEST.MF" flags="g" match=" runtime/(jline|libpam4j|reactor-core)\S*" replace=""/>
                  <delete file="${node.dir}/server/launch-micro.jar"/>
                  <jar destfile="${node.dir}/server/launch-micro.jar" basedir="${launch}" manifest="${launch}/META-INF/MANIFEST.MF"/>
                  <delete dir="${launch}"/>
                  <java jar="${node.dir}/server/launch-micro.jar" fork="true" failonerror="true"
                        output="${project.build.directory}/server.log" append="true">
                    <jvmarg value="-Djdk.net.hosts.file=${project.build.directory}/hosts"/>
                    <jvmarg value="-Dorg.glassfish.startupThreadPolicy=USE_NO_THREADS"/>
                    <arg value="--nohazelcast"/>
                    <arg value="--disablephonehome"/>
                    <arg value="--port"/>
                    <arg value="10240"/>
                    <arg value="--autobindhttp"/>
                    <arg value="--autobindrange"/>
                    <arg value="20000"/>
                    <arg value="--prebootcommandfile"/>
                    <arg value="${project.basedir}/src/node/pre.asadmin"/>
                    <arg value="--warmup"/>
                  </java>
                  <delete>
                    <fileset dir="${node.dir}/server/config" defaultexcludes="false">
                      <include name="local-password"/>
                      <include name="lockfile"/>
                      <include name="pid*"/>
                      <include name=".instancestate"/>
                      <include name="domain.xml.bak"/>
                    </fileset>
                  </delete>
                  <copy file="${project.basedir}/src/server/context.xml" todir="${node.dir}/server/config"/>
                  <!-- The package names this version. -->
                  <echo file="${node.dir}/server/domain.ready" message="${payara.version}${line.separator}"/>
                </sequential>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
