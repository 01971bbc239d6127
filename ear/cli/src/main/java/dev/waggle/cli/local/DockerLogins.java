package dev.waggle.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Invocation;
import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.model.meta.Words;
import dev.waggle.model.policy.RegistryPrefix;
import dev.waggle.node.Threads;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Reads what {@code docker login} has stored. No error quotes the file or a helper's output. */
public final class DockerLogins {
  /** Long, because a helper may ask the user to unlock a keychain. */
  private static final long HELPER_SECONDS = 120;

  private static final int MAX_OUTPUT = 1 << 16;

  private record ConfigFile(
      Map<String, Stored> auths, String credsStore, Map<String, String> credHelpers) {}

  private record Stored(
      String auth, String username, String password, String identitytoken, String registrytoken) {}

  private record HelperAnswer(String username, String secret) {}

  private final Invocation call;
  private final Map<String, Optional<String>> known = new HashMap<>();

  public DockerLogins(Invocation call) {
    this.call = call;
  }

  /** Returns the logins for these registries by host, each as in {@code X-Registry-Auth}. */
  public Map<String, String> of(List<String> hosts) {
    Map<String, String> logins = new TreeMap<>();
    hosts.forEach(host ->
        known.computeIfAbsent(host, this::read).ifPresent(login -> logins.put(host, login)));
    if (logins.isEmpty() && !hosts.isEmpty()) {
      call.terminal()
          .printErr(
              "%s has no login for %s: private images need \"docker login\""
                  .formatted(call.caller().dockerConfig(), Words.names(hosts)));
    }
    return logins;
  }

  private Optional<String> read(String host) {
    Path file = call.caller().dockerConfig();
    String server = RegistryPrefix.serverOf(host);
    try {
      String json = Files.notExists(file) ? "" : Files.readString(file);
      ConfigFile config = EngineJson.api().fromJson(json.isBlank() ? "{}" : json, ConfigFile.class);
      String helper = entry(config.credHelpers(), host).orElse(config.credsStore());
      return (helper.isEmpty() ? entry(config.auths(), host) : ask(helper, server))
          .flatMap(stored -> header(stored, server));
    } catch (IOException | MalformedJsonException | IllegalArgumentException _) {
      throw new Failure(
          "cannot read the logins in " + file + ": check the file, or run \"docker login\" again");
    }
  }

  /**
   * Older Docker clients wrote a URL as the key. Docker Desktop keeps other tokens below Hub's URL.
   */
  private static <T> Optional<T> entry(Map<String, T> byServer, String host) {
    return Optional.ofNullable(byServer.get(RegistryPrefix.serverOf(host)))
        .or(() ->
            byServer.entrySet().stream()
                .filter(one ->
                    !one.getKey().endsWith("-token")
                        && RegistryPrefix.hostOfServer(one.getKey()).equals(host))
                .map(Map.Entry::getValue)
                .findFirst());
  }

  private static Optional<String> header(Stored stored, String server) {
    String[] account =
        new String(Base64.getDecoder().decode(stored.auth().replaceAll("\\s", "")), UTF_8)
            .split(":", 2);
    Map<String, String> fields =
        new TreeMap<>(
            Map.of(
                "password",
                account.length == 2 ? account[1] : stored.password(),
                "identitytoken",
                stored.identitytoken(),
                "registrytoken",
                stored.registrytoken()));
    fields.values().removeIf(String::isEmpty);
    if (fields.isEmpty()) {
      return Optional.empty();
    }
    fields.put("username", account.length == 2 ? account[0] : stored.username());
    fields.put("serveraddress", server);
    return Optional.of(
        Base64.getUrlEncoder().encodeToString(EngineJson.api().toJson(fields).getBytes(UTF_8)));
  }

  private Optional<Stored> ask(String helper, String server) {
    String program = "docker-credential-" + helper;
    try {
      return run(program, server)
          .map(json -> EngineJson.api().fromJson(json, HelperAnswer.class))
          .map(answer ->
              answer.username().equals("<token>")
                  ? new Stored("", "", "", answer.secret(), "")
                  : new Stored("", answer.username(), answer.secret(), "", ""));
    } catch (IOException | MalformedJsonException | ExecutionException | TimeoutException _) {
      throw new Failure(
          "the credential helper failed. See why with: echo %s | %s get"
              .formatted(server, program));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new Failure("interrupted");
    }
  }

  /** Returns the helper's output; empty if it has no such login. */
  private Optional<String> run(String program, String server)
      throws IOException, InterruptedException, ExecutionException, TimeoutException {
    // env searches the caller's PATH, where Java would search its own.
    ProcessBuilder command =
        new ProcessBuilder("env", program, "get").redirectError(ProcessBuilder.Redirect.DISCARD);
    command.environment().clear();
    command.environment().putAll(call.caller().environment());
    Process process = command.start();
    try {
      FutureTask<Optional<String>> answer = new FutureTask<>(() -> exchange(process, server));
      Threads.daemon("waggle-credential-helper", answer).start();
      return answer.get(HELPER_SECONDS, TimeUnit.SECONDS);
    } finally {
      process.toHandle().destroyForcibly();
    }
  }

  private static Optional<String> exchange(Process helper, String server)
      throws IOException, InterruptedException {
    // A PrintStream ignores the broken pipe of a helper that answers without reading.
    try (PrintStream in = new PrintStream(helper.getOutputStream(), false, UTF_8)) {
      in.print(server);
    }
    String output = new String(helper.getInputStream().readNBytes(MAX_OUTPUT), UTF_8);
    if (helper.waitFor() == 0) {
      return Optional.of(output);
    }
    if (output.contains("credentials not found")) {
      return Optional.empty();
    }
    throw new IOException("exit status " + helper.exitValue());
  }
}
