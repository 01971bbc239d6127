package dev.waggle.cli.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.cli.command.Terminal;
import dev.waggle.model.api.LinkGrant;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/** A link to a manager's plain HTTP console, served on this machine through ssh. */
record RemoteConsole(Connection node, LinkGrant grant, Terminal terminal) {
  /** Returns the address that docker dials, whether it comes from DOCKER_HOST or a context. */
  static String dockerHost(Invocation call, Connection node) {
    List<String> words = List.of("context", "inspect", "--format", "{{.Endpoints.docker.Host}}");
    try {
      Process docker = DockerCli.start(new DockerCli(call.caller(), node).command(words));
      return new String(docker.getInputStream().readAllBytes(), UTF_8).strip();
    } catch (IOException e) {
      throw Failure.of("cannot read docker's context", e);
    }
  }

  /** Runs until a signal ends the process, or ssh fails. */
  int serve(String dockerHost) throws InterruptedException {
    Runtime.getRuntime().addShutdownHook(new Thread(Thread.currentThread()::interrupt));
    for (SessionCommands.Session one : SessionCommands.sessions(node)) {
      // A grant has no id. Until it is opened, a link is listed with its own expiry.
      if (one.name().equals(grant.name()) && one.expiresAt().equals(grant.openBy())) {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> end(one.id().value())));
      }
    }
    node.close();
    try {
      SshTunnel tunnel = SshTunnel.start(dockerHost, URI.create(grant.link()).getPort());
      tunnel.awaitConsole();
      terminal.print(
          "http://%s.localhost:%s/ui/#%s"
              .formatted(UUID.randomUUID(), tunnel.listen(), grant.code()));
      ConsoleCommand.terms(grant).forEach(terminal::printProgress);
      terminal.printProgress(
          "Forwarding to " + grant.hostname() + " through ssh. Ctrl-C ends this, and the session.");
      tunnel.ssh().waitFor();
      Thread.sleep(500); // Ctrl-C may reach ssh before it interrupts this thread
    } catch (IOException e) {
      throw Failure.of("cannot forward a port, so try again", e);
    }
    throw new Failure("the ssh connection has ended: run this command again for a new link");
  }

  /** An open page would send its session to the next program that takes the port. */
  private void end(String id) {
    String path = Paths.CONSOLE_SESSIONS + "/" + id + "?keep-made=true";
    try (node) {
      if (node.trySend("DELETE", path, Duration.ofSeconds(10))
          .filter(answer -> answer.isSuccess() || answer.status() == 404)
          .isEmpty()) {
        terminal.printErr(
            "cannot end the session: close its page, and run: waggle console end " + id);
      }
    }
  }
}
