<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.waggle</groupId>
    <artifactId>waggle</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>dist</artifactId>
  <packaging>jar</packaging>
  <description>The archives, the Debian package and the SBOM. Built only with -Pdist.</description>

  <properties>
    <waggle.root>${project.basedir}/../..</waggle.root>
    <!-- The project has no address. Whoever hands the package on sets both: docs/design/packages.md. -->
    <waggle.maintainer>Whoever built this package &lt;&gt;</waggle.maintainer>
    <waggle.homepage/>
    <dist.dir>${waggle.root}/target/dist</dist.dir>
    <!-- Without the profile runtime, the package and the archive need the machine's Java. -->
    <dist.version>${project.version}</dist.version>
    <dist.arch>all</dist.arch>
    <dist.name>waggle-${dist.version}</dist.name>
    <stage>${project.build.directory}/stage</stage>
    <runtime.arch>${os.arch}</runtime.arch>
    <runtime.programs>lib/runtime/bin/**,lib/runtime/lib/jspawnhelper</runtime.programs>
    <example.programs>waggle/examples/*/setup</example.programs>
    <example.cert>waggle/examples/https/cert</example.cert>
    <example.tunnel>waggle/examples/ci/tunnel</example.tunnel>
    <untested.tag>runtime</untested.tag>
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
      <groupId>dev.waggle</groupId>
      <artifactId>cli</artifactId>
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
                <!-- The index links to the manual, so it ships there. -->
                <fileset id="examples" dir="${waggle.root}" includes="examples/" excludes="examples/README.md examples/java/target/"/>
                <copy todir="${stage}/tree/bin">
                  <fileset dir="${waggle.root}/bin"/>
                </copy>
                <copy todir="${stage}/tree/lib">
                  <fileset dir="${waggle.root}/ear/target/node" includes="*.war commands.md logging.properties version lib/ prometheus/ server/"/>
                </copy>
                <copy todir="${stage}/tree/share/doc/waggle">
                  <fileset dir="${waggle.root}" includes="README.md CHANGELOG.md docs/ examples/README.md"/>
                </copy>
                <copy todir="${stage}/tree/share/waggle">
                  <fileset dir="src" includes="*.service *.timer waggle.default needrestart.conf"/>
                  <fileset refid="examples"/>
                </copy>
                <copy todir="${stage}/client/share/waggle">
                  <fileset refid="examples"/>
                </copy>
                <copy file="src/client/waggle" todir="${stage}/client/bin"/>
                <copy todir="${stage}/client/lib" flatten="true">
                  <fileset dir="${stage}/tree/lib" includes="version lib/*.jar" excludes="lib/up.jar lib/http.jar"/>
                </copy>
                <copy todir="${stage}/linux-client">
                  <fileset dir="${stage}/client"/>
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
                  <arg value="${dist.arch}"/>
                </java>
                <copy file="${stage}/tree/share/doc/waggle/sbom.cdx.json"
                      tofile="${dist.dir}/${dist.name}.cdx.json" overwrite="true"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <descriptors>
            <descriptor>src/assembly/archive.xml</descriptor>
          </descriptors>
          <archiveBaseDirectory>${stage}/tree</archiveBaseDirectory>
          <finalName>${dist.name}</finalName>
          <outputDirectory>${dist.dir}</outputDirectory>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>single</goal>
            </goals>
          </execution>
          <execution>
            <id>client</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <archiveBaseDirectory>${stage}/client</archiveBaseDirectory>
              <finalName>waggle-client-${project.version}</finalName>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <configuration>
          <deb>${dist.dir}/waggle_${dist.version}_${dist.arch}.deb</deb>
          <controlDir>${stage}/control</controlDir>
          <attach>false</attach>
          <dataSet>
            <data>
              <type>directory</type>
              <src>${stage}/tree</src>
              <includes>bin/**,${runtime.programs}</includes>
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
              <excludes>${runtime.programs}</excludes>
              <mapper>
                <type>perm</type>
                <prefix>/usr/share/waggle</prefix>
              </mapper>
            </data>
            <data>
              <type>directory</type>
              <src>${stage}/tree/share</src>
              <excludes>waggle/*.service,waggle/*.timer,waggle/needrestart.conf,${example.programs},${example.cert},${example.tunnel}</excludes>
              <mapper>
                <type>perm</type>
                <prefix>/usr/share</prefix>
              </mapper>
            </data>
            <data>
              <type>directory</type>
              <src>${stage}/tree/share</src>
              <includes>${example.programs},${example.cert},${example.tunnel}</includes>
              <mapper>
                <type>perm</type>
                <prefix>/usr/share</prefix>
                <filemode>755</filemode>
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
              <type>file</type>
              <src>src/needrestart.conf</src>
              <dst>/etc/needrestart/conf.d/waggle.conf</dst>
              <conffile>true</conffile>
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
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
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
          <excludedGroups>${untested.tag}</excludedGroups>
          <systemPropertyVariables>
            <waggle.dist.version>${dist.version}</waggle.dist.version>
            <waggle.dist.arch>${dist.arch}</waggle.dist.arch>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The package, the archive and a second client get a part of the JDK that builds them. -->
    <profile>
      <id>runtime</id>
      <activation>
        <os>
          <name>linux</name>
        </os>
      </activation>
      <properties>
        <!-- For apt it rises with each update of the JDK. -->
        <dist.version>${project.version}+jre${java.version}</dist.version>
        <dist.arch>${runtime.arch}</dist.arch>
        <dist.name>waggle-${dist.version}-${dist.arch}</dist.name>
        <untested.tag>unused</untested.tag>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>linux-client</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <archiveBaseDirectory>${stage}/linux-client</archiveBaseDirectory>
                  <!-- The manual's waggle-client-* must match only the other client. -->
                  <finalName>waggle-linux-client-${dist.version}-${dist.arch}</finalName>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Debian's name for it. -->
    <profile>
      <id>arm64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <runtime.arch>arm64</runtime.arch>
      </properties>
    </profile>
  </profiles>
</project>
