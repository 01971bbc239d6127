package dev.waggle.it.servers;

import static dev.waggle.it.servers.Machine.eventually;

/** A service of containers on an overlay network, with a secret and a published port. */
final class Web {
  private Web() {}

  /** Creates the service and waits until a task runs on each node. */
  static void create(Machine manager) {
    manager.docker("network create -d overlay front");
    manager.write("page", "hello");
    manager.docker("secret create page " + manager.home().resolve("page"));
    manager.docker(
        "service create -q --name web --mode global --no-resolve-image --network front --secret"
            + " page -p 8000:80 --stop-grace-period 0s busybox"
            + " sh -c 'echo started; exec httpd -f -h /run/secrets'");
  }

  static void awaitAt(Machine machine) {
    eventually("the published port answers")
        .until(() -> machine.get("http://" + machine.address() + ":8000/page").equals("200 hello"));
  }

  static String container(Machine machine) {
    return machine.engine("ps -q -f label=com.docker.swarm.service.name=web");
  }
}
