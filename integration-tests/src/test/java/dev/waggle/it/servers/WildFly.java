package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;

import java.util.Map;
import java.util.stream.Collectors;

/** WildFly with its default configuration. */
final class WildFly extends AppServer {
  private static final String CLI = "wildfly/bin/jboss-cli.sh -c ";

  WildFly(Machine machine) {
    super(machine);
  }

  @Override
  void install() {
    machine.run("mv wildfly-* wildfly && cp ROOT.war wildfly/standalone/deployments");
    machine.run("echo 'JAVA_OPTS=\"$JAVA_OPTS " + JVM + "\"' >>wildfly/bin/standalone.conf");
    // A worker thread keeps the application of its first request, and core threads never end.
    machine.run(
        "sed -i 's/<worker name=.default./& task-core-threads=\"0\"/'"
            + " wildfly/standalone/configuration/standalone.xml");
  }

  @Override
  void start() {
    untilLogged(
        "WFLYSRV0051",
        () ->
            machine.operate(
                "LAUNCH_JBOSS_IN_BACKGROUND=1 JBOSS_PIDFILE=$HOME/pid setsid -f"
                    + " wildfly/bin/standalone.sh >/dev/null 2>&1"));
  }

  @Override
  void stop() {
    ProcessHandle server = ProcessHandle.of(pid()).orElseThrow();
    server.destroy();
    eventually("WildFly has ended").until(() -> !server.isAlive());
  }

  @Override
  void set(Map<String, String> settings) {
    machine.write(
        "settings.cli",
        settings.entrySet().stream()
            .map(one ->
                """
                if (outcome == success) of /system-property=%1$s:read-resource
                  /system-property=%1$s:remove
                end-if
                /system-property=%1$s:add(value="%2$s")
                """
                    .formatted(one.getKey(), one.getValue()))
            .collect(Collectors.joining()));
    machine.operate(CLI + "--file=settings.cli");
  }

  @Override
  void submit() {
    machine.tryAs(machine.user(), CLI + "'deploy waggle.ear'");
  }

  @Override
  void replace() {
    machine.operate(CLI + "'deploy --force waggle.ear'");
  }

  @Override
  void remove() {
    machine.tryAs(machine.user(), CLI + "'undeploy waggle.ear'");
  }

  @Override
  int httpPort() {
    return 8080;
  }

  @Override
  String health() {
    return machine.get("http://127.0.0.1:9990/health");
  }

  @Override
  long pid() {
    return Long.parseLong(machine.run("cat pid"));
  }

  @Override
  String logFile() {
    return "wildfly/standalone/log/server.log";
  }
}
