package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.it.compat.Command;
import dev.waggle.it.compat.Hosts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands for remote access to a manager. */
@ExtendWith(SharedNode.class)
@Timeout(600)
class RemoteAccessIT {
  @TempDir private Path dir;
  private NodeProcess node;

  @BeforeEach
  void swarm(NodeProcess shared) throws IOException {
    Hosts.assumeInstalled("docker");
    node = shared;
    node.swarm();
  }

  /** The next test gets a cluster port that has never had a client. */
  @AfterAll
  static void leave(NodeProcess shared) throws IOException {
    shared.swarm();
    shared.leave();
  }

  private Command.Answer type(String lines) {
    return new Command(
            List.of(
                "bash",
                "-ec",
                "unset REQUESTS_CA_BUNDLE CURL_CA_BUNDLE DOCKER_HOST DOCKER_CONTEXT; cd \"$0\"\n"
                    + lines,
                dir.toString()),
            Map.of(
                "PATH",
                dir + ":" + NodeProcess.SCRIPT.getParent() + ":" + System.getenv("PATH"),
                "DOCKER_CONFIG",
                dir.resolve("docker").toString(),
                "WAGGLE_HOME",
                MicroNode.NODE_DIR.toString(),
                "WAGGLE_DATA_DIR",
                node.data().toString()))
        .run();
  }

  private static String printed(String output, String command) {
    List<String> lines = output.lines().filter(line -> line.startsWith("    " + command)).toList();
    assertThat(lines).as(output).isNotEmpty();
    return String.join("\n", lines) + "\n";
  }

  @Test
  void the_printed_context_works_until_the_client_is_revoked() throws IOException {
    String said = type("waggle client add anna --for=2h").required();
    assertThat(type("stat -c %a anna anna/key.pem").required()).isEqualTo("700\n600\n");
    type("cd anna\n" + printed(said, "docker context")).required();
    type("echo x | docker config create by-anna -").required();
    assertThat(node.api().get("/configs/by-anna").status()).isEqualTo(200);

    assertThat(type("waggle client add anna").errors()).contains("already exists");
    assertThat(type("waggle client add anna --out again").errors())
        .contains("has a valid certificate");
    assertThat(dir.resolve("again")).doesNotExist();
    assertThat(type("waggle client add bob --for 2weeks").exitCode()).isEqualTo(2);

    assertThat(type("waggle client revoke anna; waggle client ls").required())
        .containsPattern("anna +revoked");
    assertThat(type("docker node ls").errors()).contains("client anna was revoked");
    await()
        .atMost(Duration.ofMinutes(2))
        .untilAsserted(() ->
            assertThat(node.api().get("/waggle/v1/history").body())
                .contains("\"client anna\"", "client anna added", "client anna revoked"));
  }

  @Test
  void docker_py_works_with_the_printed_variables() {
    assumeTrue(
        type("/usr/bin/python3 -c 'import docker.api'").ok(), "python3-docker is not installed");
    String said = type("waggle client add py --host localhost").required();
    assertThat(
            type("cd py\n"
                    + printed(said, "export")
                    + "/usr/bin/python3 -c 'import docker; print(docker.from_env().nodes.get(\"shared\").attrs)'")
                .required())
        .contains("'Leader': True");
  }

  @Test
  void the_api_describes_itself() throws IOException {
    assertThat(node.api().get("/waggle/v1/openapi").json().path("paths").has("/services")).isTrue();
  }

  /** sshd is started for each connection and listens on no port. */
  @Test
  void ssh_reaches_the_node_by_the_context_of_the_user_there() throws IOException {
    Hosts.assumeInstalled("ssh", "sshd");
    assumeTrue(Files.isDirectory(Path.of("/run/sshd")), "sshd needs /run/sshd");
    type("""
    docker --config there context create waggle --docker "host=unix://$WAGGLE_DATA_DIR/waggle.sock"
    docker --config there context use waggle
    for key in host user; do ssh-keygen -q -t ed25519 -N '' -f $key; done
    echo "manager $(cat host.pub)" >known
    printf '%s\\n' "HostKey $PWD/host" "AuthorizedKeysFile $PWD/user.pub" 'StrictModes no' \\
      "SetEnv DOCKER_CONFIG=$PWD/there" >server
    printf '%s\\n' "IdentityFile $PWD/user" "UserKnownHostsFile $PWD/known" 'BatchMode yes' \\
      "ProxyCommand $(command -v sshd) -i -f $PWD/server" >client
    printf '#!/bin/sh\\nexec %s -F %s "$@"\\n' "$(command -v ssh)" "$PWD/client" >ssh
    chmod +x ssh
    """)
        .required();
    assertThat(type("docker -H ssh://manager node ls").required()).contains("shared", "Leader");
    theConsoleIsForwardedUntilItsCommandEnds();
  }

  private void theConsoleIsForwardedUntilItsCommandEnds() {
    assumeTrue(Files.notExists(Path.of("/var/lib/waggle")), "this machine has a node");
    String console =
        "env -u WAGGLE_DATA_DIR HOME=$PWD DOCKER_HOST=ssh://manager waggle console --as laptop";
    String scene =
        """
        %s >link & pid=$!
        trap 'kill $pid 2>/dev/null || true' EXIT
        until [ -s link ]; do kill -0 $pid; sleep 0.1; done
        link=$(cat link) port=$(sed 's/.*:\\([0-9]*\\).*/\\1/' link) ssh=$(pgrep -P $pid -x ssh)
        curl -fsS --noproxy '*' "http://127.0.0.1:$port/waggle/v1/console/session" \\
          -H 'Content-Type: application/json' -d "{\\"Code\\":\\"${link#*#}\\"}"
        kill $pid; wait $pid || true
        while ps -o stat= -p $ssh | grep -qv Z; do sleep 0.1; done
        """;
    assertThat(type(scene.formatted(console)).required()).contains("\"laptop\"");
    assertThat(type("cat link").required()).matches("http://[\\w-]+\\.localhost:\\d+/ui/#\\S+\n");
    assertThat(type("waggle console ls").required()).doesNotContain("laptop");

    Command.Answer refused = type("echo 'AllowTcpForwarding no' >>server; " + console);
    assertThat(refused.errors()).contains("AllowTcpForwarding");
    assertThat(refused.output()).isEmpty();
    assertThat(type("waggle console ls").required()).doesNotContain("laptop");
  }
}
