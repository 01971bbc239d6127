<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.waggle</groupId>
    <artifactId>waggle</artifactId>
    <version>0.2.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>dist</artifactId>
  <packaging>jar</packaging>
  <description>The archive, the Debian package and the SBOM. Built only with -Pdist.</description>

  <properties>
    <waggle.root>${project.basedir}/../..</waggle.root>
    <!-- The project has no address. Whoever hands the package on sets both: docs/design/packages.md. -->
    <waggle.maintainer>Whoever built this package &lt;&gt;</waggle.maintainer>
    <waggle.homepage/>
    <dist.dir>${waggle.root}/target/dist</dist.dir>
    <dist.version>${project.version}${waggle.variant}</dist.version>
    <stage>${project.build.directory}/stage</stage>
  </properties>

  <dependencies>
    <!-- For the order of the build: what is packed is ear/target/node. -->
    <dependency>
      <groupId>dev.waggle</groupId>
      <artifactId>ear</artifactId>
      <version>${project.version}</version>
      <type>ear</type>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.fasterxml.jackson.core</groupId>
      <artifactId>jackson-databind</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>unscanned</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>stage</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${stage}"/>
                <mkdir dir="${dist.dir}"/>
                <copy todir="${stage}/tree/bin">
                  <fileset dir="${waggle.root}/bin"/>
                </copy>
                <copy todir="${stage}/tree/lib">
                  <fileset dir="${waggle.root}/ear/target/node" includes="*.war logging.properties version lib/ prometheus/ server/"/>
                </copy>
                <copy todir="${stage}/tree/share/doc/waggle">
                  <fileset dir="${waggle.root}" includes="README.md docs/"/>
                </copy>
                <copy todir="${stage}/tree/share/waggle">
                  <fileset dir="src" includes="*.service *.timer waggle.default"/>
                </copy>
                <java classname="dev.waggle.dist.Stage" fork="true" failonerror="true">
                  <classpath refid="maven.runtime.classpath"/>
                  <arg value="${waggle.root}"/>
                  <arg value="${stage}"/>
                  <arg value="${dist.version}"/>
                  <arg value="${project.build.outputTimestamp}"/>
                  <arg value="${waggle.maintainer}"/>
                  <arg value="${lit-html.version}"/>
                  <arg value="${waggle.homepage}"/>
                </java>
                <copy file="${stage}/tree/share/doc/waggle/sbom.cdx.json"
                      tofile="${dist.dir}/waggle-${dist.version}.cdx.json" overwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/assembly/archive.xml</descriptor>
              </descriptors>
              <finalName>waggle-${dist.version}</finalName>
              <outputDirectory>${dist.dir}</outputDirectory>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
              <tarLongFileMode>posix</tarLongFileMode>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <deb>${dist.dir}/waggle_${dist.version}_all.deb</deb>
              <controlDir>${stage}/control</controlDir>
              <attach>false</attach>
              <dataSet>
                <data>
                  <type>directory</type>
                  <src>${stage}/tree</src>
                  <includes>bin/**</includes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/waggle</prefix>
                    <filemode>755</filemode>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>${stage}/tree</src>
                  <includes>lib/**</includes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/waggle</prefix>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>${stage}/tree/share</src>
                  <excludes>waggle/*.service,waggle/*.timer</excludes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share</prefix>
                  </mapper>
                </data>
                <data>
                  <type>directory</type>
                  <src>src</src>
                  <includes>*.service,*.timer</includes>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/lib/systemd/system</prefix>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>${stage}/changelog.gz</src>
                  <mapper>
                    <type>perm</type>
                    <prefix>/usr/share/doc/waggle</prefix>
                  </mapper>
                </data>
                <data>
                  <type>file</type>
                  <src>src/deb/lintian-overrides</src>
                  <dst>/usr/share/lintian/overrides/waggle</dst>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/share/waggle/prometheus</linkName>
                  <linkTarget>lib/prometheus</linkTarget>
                </data>
                <data>
                  <type>link</type>
                  <linkName>/usr/bin/waggle</linkName>
                  <linkTarget>../share/waggle/bin/waggle</linkTarget>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <includes>
            <include>**/ArchiveIT.java</include>
          </includes>
          <systemPropertyVariables>
            <waggle.dist.version>${dist.version}</waggle.dist.version>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
