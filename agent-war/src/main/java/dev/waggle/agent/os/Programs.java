package dev.waggle.agent.os;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.waggle.agent.core.network.NetworkFailure;
import dev.waggle.node.Threads;
import dev.waggle.node.host.MeshPrograms;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The runner of the host's network tools, such as {@code ip} and {@code nft}. Calls block for a
 * minute at most, and throw {@link NetworkFailure}.
 */
public final class Programs {
  private static final long LIMIT_SECONDS = 60;

  /** Input up to this many characters (three bytes each) fits a pipe, so writing cannot block. */
  private static final int FITS_A_PIPE = 1_024;

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Serves a program's streams on other threads, so that the caller stays interruptible. */
  private static final Executor PIPE_THREADS = Threads.perTask("waggle-network-pipe");

  /** How a program ended. */
  public record ExitResult(String program, int status, String out, String err) {
    public boolean succeeded() {
      return status == 0;
    }

    /** Returns the first line of stderr, or else the exit status, for an error message. */
    public String errorLine() {
      return program + ": " + err.strip().lines().findFirst().orElse("status " + status);
    }

    public String orThrow() {
      if (!succeeded()) {
        throw new NetworkFailure(errorLine());
      }
      return out;
    }

    public JsonNode json() {
      try {
        return JSON.readTree(orThrow());
      } catch (JsonProcessingException e) {
        throw new NetworkFailure(program + " printed invalid JSON: " + e.getOriginalMessage(), e);
      }
    }

    /** Reads JSON without a tree of all of it, which would be ten times as large as the text. */
    public void parse(Reader reader) {
      try (JsonParser json = JSON.createParser(orThrow())) {
        reader.read(json);
      } catch (IOException e) {
        throw new NetworkFailure(program + " printed invalid JSON: " + e.getMessage(), e);
      }
    }
  }

  /** A reader of a program's JSON. */
  @FunctionalInterface
  public interface Reader {
    void read(JsonParser json) throws IOException;
  }

  private Programs() {}

  /** Finds a program on the PATH, or in {@code /usr/sbin} and {@code /sbin}. */
  public static Optional<Path> find(String program) {
    return MeshPrograms.searchPath().stream()
        .map(directory -> Path.of(directory, program))
        .filter(Files::isExecutable)
        .findFirst();
  }

  public static String path(String program) {
    return find(program)
        .orElseThrow(() -> new NetworkFailure(program + " is not installed"))
        .toString();
  }

  /** Runs a command whose words are separated by blanks; no shell reads it. */
  public static ExitResult run(String command) {
    return run(command, "");
  }

  public static ExitResult run(String command, String input) {
    return run(List.of(command.split(" ")), input);
  }

  public static ExitResult run(List<String> command, String input) {
    String program = command.getFirst();

    try {
      return awaitExit(program, builder(command).start(), input);
    } catch (IOException | ExecutionException e) {
      throw new NetworkFailure("cannot run " + program + ": " + e.getMessage(), e);
    } catch (TimeoutException e) {
      throw new NetworkFailure(program + " timed out after " + LIMIT_SECONDS + " s", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new NetworkFailure(program + " was interrupted", e);
    }
  }

  /** Prepares a command for a caller that serves its streams itself. */
  public static ProcessBuilder builder(List<String> command) {
    List<String> found = new ArrayList<>(command);
    found.set(0, path(command.getFirst()));
    ProcessBuilder builder = new ProcessBuilder(found).directory(new File("/"));
    // Clear the environment: it may hold a join token, or a locale that translates the output.
    builder.environment().keySet().retainAll(Set.of("PATH"));
    return builder;
  }

  private static ExitResult awaitExit(String program, Process process, String input)
      throws InterruptedException, ExecutionException, TimeoutException {
    try {
      CompletableFuture<String> out = read(process.getInputStream());
      CompletableFuture<String> err = read(process.getErrorStream());
      if (input.length() <= FITS_A_PIPE) {
        feed(process, input);
      } else {
        PIPE_THREADS.execute(() -> feed(process, input));
      }
      if (!process.waitFor(LIMIT_SECONDS, TimeUnit.SECONDS)) {
        throw new TimeoutException();
      }
      return new ExitResult(
          program,
          process.exitValue(),
          out.get(LIMIT_SECONDS, TimeUnit.SECONDS),
          err.get(LIMIT_SECONDS, TimeUnit.SECONDS));
    } finally {
      process.destroyForcibly();
    }
  }

  private static void feed(Process process, String input) {
    try (OutputStream in = process.getOutputStream()) {
      in.write(input.getBytes(StandardCharsets.UTF_8));
    } catch (IOException _) {
      return; // it has ended early, and its status says why
    }
  }

  private static CompletableFuture<String> read(InputStream stream) {
    return CompletableFuture.supplyAsync(
        () -> {
          try (stream) {
            return new String(stream.readAllBytes(), StandardCharsets.UTF_8);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        PIPE_THREADS);
  }
}
