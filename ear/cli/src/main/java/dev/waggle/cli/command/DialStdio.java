package dev.waggle.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.node.LocalHttp;
import dev.waggle.node.LocalHttpExchange;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends requests through {@code docker system dial-stdio}, which handles contexts, TLS and ssh. The
 * connection is reused, because each new one is a login, and firewalls rate-limit logins.
 */
final class DialStdio implements Connection {
  private static final int MAX_STDERR = 1_000;

  private final Caller caller;
  private final String name;
  private final Consumer<String> warn;
  private Optional<Process> idle = Optional.empty();

  DialStdio(Caller caller, String name, Consumer<String> warn) {
    this.warn = warn;
    this.caller = caller;
    this.name = name;
  }

  @Override
  public String name() {
    return name;
  }

  @Override
  public synchronized <T> T send(
      String method, String path, String json, Duration limit, AnswerReader<T> reader)
      throws IOException {
    Process docker = idle.isPresent() && idle.get().isAlive() ? idle.get() : start();
    idle = Optional.empty();
    try (LocalHttpExchange exchange =
        new LocalHttpExchange(
            docker.getInputStream(),
            limit,
            timedOut -> {
              if (timedOut) {
                kill(docker);
              }
            })) {
      docker
          .getOutputStream()
          .write(LocalHttp.request(method, path, json, Stream.of(Person.HEADER)));
      docker.getOutputStream().flush();
      T answer = reader.read(exchange);
      exchange.warning().ifPresent(warn);
      idle = Optional.of(docker);
      return answer;
    } catch (IOException e) {
      String stderr = readStderr(docker);
      throw stderr.isEmpty() ? e : new IOException(stderr, e);
    } finally {
      if (idle.isEmpty()) {
        kill(docker);
      }
    }
  }

  @Override
  @SuppressWarnings("InputStreamSlowMultibyteRead")
  public Duplex open() throws IOException {
    Process docker = start();
    OutputStream out = docker.getOutputStream();
    // Only docker's error text tells a failed or killed ssh from the end of the stream.
    InputStream end =
        new InputStream() {
          @Override
          public int read() throws IOException {
            if (readStderr(docker).matches("(?s).*exited with (exit status 255|signal).*")) {
              throw new EOFException("ssh has ended");
            }
            return -1;
          }
        };
    return new Duplex(
        new SequenceInputStream(docker.getInputStream(), end),
        bytes -> {
          out.write(bytes);
          out.flush();
        },
        out,
        () -> kill(docker));
  }

  private Process start() throws IOException {
    try {
      return new DockerCli(caller, this).command(List.of("system", "dial-stdio")).start();
    } catch (IOException e) {
      throw new IOException("it needs the docker command on the PATH", e);
    }
  }

  /** Waits briefly for the error text, which {@code docker} prints after closing its output. */
  private static String readStderr(Process docker) throws IOException {
    docker.onExit().completeOnTimeout(docker, 1, TimeUnit.SECONDS).join();
    InputStream errors = docker.getErrorStream();
    return new String(errors.readNBytes(Math.min(errors.available(), MAX_STDERR)), UTF_8).strip();
  }

  /** Kills through handles, because {@link Process#destroy} waits for a blocked write. */
  private static void kill(Process docker) {
    List<ProcessHandle> children = docker.descendants().toList();
    docker.toHandle().destroyForcibly();
    children.forEach(ProcessHandle::destroy);
  }

  @Override
  public void close() {
    idle.ifPresent(DialStdio::kill);
  }
}
