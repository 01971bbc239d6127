package dev.waggle.it.servers;

import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Open Liberty with a default server. */
final class Liberty extends AppServer {
  private static final String SERVER = "wlp/usr/servers/defaultServer/";
  private static final String DROPIN = SERVER + "configDropins/overrides/waggle.xml";

  private final Map<String, String> settings = new TreeMap<>();

  Liberty(Machine machine) {
    super(machine);
  }

  @Override
  void install() {
    machine.run("mkdir -p %sapps %1$sconfigDropins/overrides".formatted(SERVER));
    machine.run("cp ROOT.war " + SERVER + "apps");
    machine.write(SERVER + "jvm.options", ("-Xmx768m " + JVM).replace(' ', '\n'));
    machine.write(
        SERVER + "server.xml",
        """
        <server>
          <featureManager>
            <feature>webProfile-10.0</feature>
            <feature>mpConfig-3.1</feature>
            <feature>mpHealth-4.0</feature>
          </featureManager>
          <httpEndpoint id="defaultHttpEndpoint" httpPort="9080" httpsPort="-1"/>
          <webApplication location="ROOT.war" contextRoot="/"/>
        </server>
        """);
  }

  @Override
  void start() {
    machine.operate("wlp/bin/server start");
  }

  @Override
  void stop() {
    machine.operate("wlp/bin/server stop");
  }

  @Override
  void set(Map<String, String> more) {
    settings.putAll(more);
  }

  @Override
  void submit() {
    machine.operate("cp waggle.ear " + SERVER + "apps");
    machine.write(
        "waggle.xml",
        """
        <server>
          <enterpriseApplication location="waggle.ear">
            <classloader delegation="parentLast"/>
            <appProperties>%s</appProperties>
          </enterpriseApplication>
        </server>
        """
            .formatted(
                settings.entrySet().stream()
                    .map(one ->
                        "<property name='%s' value='%s'/>".formatted(one.getKey(), one.getValue()))
                    .collect(Collectors.joining())));
    // Await success or failure: Liberty deletes the classes of an application removed earlier.
    untilLogged("CWWKZ00(01I|02E|12I)", () -> machine.operate("mv waggle.xml " + DROPIN));
  }

  @Override
  void replace() {
    untilLogged(
        "CWWKZ0003I",
        () -> machine.operate("cp waggle.ear next && mv next " + SERVER + "apps/waggle.ear"));
  }

  @Override
  void remove() {
    untilLogged("CWWKG0017I", () -> machine.operate("rm " + DROPIN));
  }

  @Override
  int httpPort() {
    return 9080;
  }

  @Override
  long pid() {
    return Long.parseLong(machine.run("cat wlp/usr/servers/.pid/defaultServer.pid"));
  }

  @Override
  String logFile() {
    return SERVER + "logs/messages.log";
  }
}
