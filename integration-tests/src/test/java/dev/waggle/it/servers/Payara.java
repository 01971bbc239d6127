package dev.waggle.it.servers;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Payara Server with its default domain. */
final class Payara extends AppServer {
  private static final String DOMAIN = "payara7/glassfish/domains/domain1/";
  private static final String ASADMIN = "payara7/bin/asadmin ";

  private boolean hasShop;

  Payara(Machine machine) {
    super(machine);
  }

  @Override
  void install() {
    String options =
        Stream.of((JVM + " -Djdk.net.hosts.file=" + machine.home().resolve("hosts")).split(" "))
            .map(option -> "<jvm-options>" + option + "</jvm-options>")
            .collect(Collectors.joining());
    machine.run("echo 127.0.0.1 localhost $(hostname) >hosts");
    machine.run(
        "sed -i -e 's,</java-config>,%s&,' -e 's,</config>,%s&,' %sconfig/domain.xml"
            .formatted(options, "<phone-home-runtime-configuration enabled=\"false\"/>", DOMAIN));
  }

  @Override
  void start() {
    machine.operate(ASADMIN + "start-domain");
    if (!hasShop) {

      machine.operate(ASADMIN + "deploy --contextroot / ROOT.war");
      hasShop = true;
    }
  }

  @Override
  void stop() {
    machine.operate(ASADMIN + "stop-domain");
  }

  @Override
  void set(Map<String, String> settings) {
    machine.operate(
        settings.entrySet().stream()
            .map(one -> one.getKey() + "=" + one.getValue().replace(":", "\\:"))
            .collect(Collectors.joining(":", ASADMIN + "create-system-properties '", "'")));
  }

  @Override
  void submit() {
    machine.tryAs(machine.user(), ASADMIN + "deploy waggle.ear");
  }

  @Override
  void replace() {
    machine.operate(ASADMIN + "deploy --force waggle.ear");
  }

  @Override
  void remove() {
    machine.tryAs(machine.user(), ASADMIN + "undeploy waggle");
  }

  @Override
  int httpPort() {
    return 8080;
  }

  @Override
  long pid() {
    return Long.parseLong(machine.run("cat " + DOMAIN + "config/pid"));
  }

  @Override
  String logFile() {
    return DOMAIN + "logs/server.log";
  }
}
