package dev.waggle.cli.stack.run;

import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Exit;
import dev.waggle.model.stack.RunRequest;
import dev.waggle.node.Threads;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Copies the standard streams between the user and a container, each direction on a thread. */
final class Attachment {
  private static final int BUFFER_BYTES = 32 << 10;

  /**
   * A run cannot be attached again, so take keys that nobody types. Docker's would delay Ctrl-P.
   */
  private static final String DETACH_KEYS =
      "ctrl-%5E,ctrl-%40,ctrl-%5E,ctrl-%40,ctrl-_,q,ctrl-%5E,z";

  private final Duplex connection;
  private final Terminal terminal;
  private final RunRequest request;
  private final CompletableFuture<Optional<Failure>> end = new CompletableFuture<>();
  private volatile boolean sentInput;

  Attachment(Duplex connection, Terminal terminal, RunRequest request) {
    this.connection = connection;
    this.terminal = terminal;
    this.request = request;
  }

  /** Returns once the engine has attached. The future ends with the output, or with a failure. */
  CompletableFuture<Optional<Failure>> start(String containerPath) throws IOException {
    DataInputStream output =
        connection.request(
            "POST",
            containerPath
                + "/attach?stream=1&stdout=1&stderr=1&stdin="
                + request.openStdin()
                + "&detachKeys="
                + DETACH_KEYS,
            "Connection: Upgrade",
            "Upgrade: tcp");
    return end.completeAsync(() -> copyOutput(output), Threads.perTask("waggle-output"));
  }

  void startInput() {
    if (request.openStdin()) {
      Threads.daemon("waggle-input", this::copyInput).start();
    }
  }

  private void copyInput() {
    try {
      for (byte[] bytes = readInput(); bytes.length > 0; bytes = readInput()) {
        sentInput = true;
        connection.out().send(bytes);
      }
      connection.outEnd().close();
    } catch (IOException _) {
      // The command need not read all of its input. A lost connection also ends the output.
    }
  }

  private byte[] readInput() throws IOException {
    try {
      return read(terminal.in());
    } catch (IOException e) {
      end.complete(Optional.of(Failure.of("cannot read the input", e)));
      throw e;
    }
  }

  private Optional<Failure> copyOutput(DataInputStream output) {
    try {
      if (request.tty()) {
        for (byte[] bytes = read(output); bytes.length > 0; bytes = read(output)) {
          write(terminal.out(), bytes);
        }
      } else {
        for (var frame = Duplex.frame(output); frame.isPresent(); frame = Duplex.frame(output)) {
          write(frame.get().isStdout() ? terminal.out() : terminal.err(), frame.get().bytes());
        }
      }
    } catch (Failure e) {
      return Optional.of(e);
    } catch (IOException e) {
      // Unread input resets the connection. The container's state tells that from a lost one.
      if (e instanceof EOFException || !sentInput) {
        return Optional.of(new Failure("the output was cut off"));
      }
    }
    return Optional.empty();
  }

  private static byte[] read(InputStream from) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    return Arrays.copyOf(buffer, Math.max(0, from.read(buffer)));
  }

  private static void write(PrintStream out, byte[] bytes) {
    out.writeBytes(bytes);
    if (out.checkError()) {
      throw new Failure(
          Exit.NO_STATUS, "cannot write the output: the pipe is closed, or the disk is full");
    }
  }
}
