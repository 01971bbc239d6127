package dev.waggle.up.backup;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.json.EngineJson;
import dev.waggle.json.MalformedJsonException;
import dev.waggle.node.HttpAnswer;
import dev.waggle.node.LocalHttp;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.Timer;
import java.util.TimerTask;

/** The requests of these commands, on a node's API socket. */
final class NodeSocket {
  /** Longer than the node waits for a restore. */
  private static final Duration LIMIT = Duration.ofMinutes(5);

  private static final int SHORT_ID = 12;
  private static final int OK = 200;
  private static final int NOT_FOUND = 404;
  private static final int LONGEST_LINE = 8192;

  private final Path socket;

  private record Message(String message) {}

  private record Swarm(String id) {}

  private interface Call {
    HttpAnswer send(LocalHttp http) throws IOException;
  }

  NodeSocket(Path socket) {
    this.socket = socket;
  }

  /** The swarm's id, as short as Docker prints ids. */
  String shortSwarmId() throws Failure {
    byte[] swarm = bodyOf(http -> http.get("/swarm", LIMIT));
    return EngineJson.api()
        .fromJson(new String(swarm, UTF_8), Swarm.class)
        .id()
        .substring(0, SHORT_ID);
  }

  byte[] post(String path, Object body) throws Failure {
    return bodyOf(http -> http.post(path, EngineJson.api().toJson(body), LIMIT));
  }

  private byte[] bodyOf(Call call) throws Failure {
    try {
      HttpAnswer answer = call.send(new LocalHttp(socket));
      if (!answer.isSuccess()) {
        throw refusal(answer.status(), answer.body());
      }
      return answer.body();
    } catch (IOException e) {
      throw unanswered(e);
    }
  }

  /**
   * Copies a response of any size. The caller checks that it is complete.
   *
   * @throws IOException only if {@code to} does
   */
  void download(String path, Object body, OutputStream to) throws Failure, IOException {
    try (SocketChannel channel = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      // A job of cron must end, also if the node hangs.
      Timer timeout = new Timer(true);
      timeout.schedule(closing(channel), LIMIT.toMillis());
      try {
        InputStream in = send(channel, path, EngineJson.api().toJsonBytes(body));
        String first = line(in);
        int status = number(first.split(" ").length > 1 ? first.split(" ")[1] : first, 10);
        ByteArrayOutputStream error = new ByteArrayOutputStream();
        copyBody(in, status == OK ? to : error);
        if (status != OK) {
          throw refusal(status, error.toByteArray());
        }
      } finally {
        timeout.cancel();
      }
    }
  }

  private static TimerTask closing(SocketChannel channel) {
    return new TimerTask() {
      @Override
      public void run() {
        try {
          channel.close();
        } catch (IOException e) {
          throw new UncheckedIOException(e);
        }
      }
    };
  }

  private InputStream send(SocketChannel channel, String path, byte[] json) throws Failure {
    String head =
        "POST "
            + path
            + " HTTP/1.1\r\nHost: waggle\r\nConnection: close\r\nContent-Type: application/json\r\nContent-Length: "
            + json.length
            + "\r\n\r\n";
    try {
      channel.connect(UnixDomainSocketAddress.of(socket));
      OutputStream out = Channels.newOutputStream(channel);
      out.write(head.getBytes(US_ASCII));
      out.write(json);
      return new BufferedInputStream(Channels.newInputStream(channel));
    } catch (IOException e) {
      throw unanswered(e);
    }
  }

  private void copyBody(InputStream in, OutputStream to) throws Failure, IOException {
    boolean chunked = false;
    long length = Long.MAX_VALUE;
    for (String header = line(in); !header.isEmpty(); header = line(in)) {
      String lower = header.toLowerCase(Locale.ROOT);
      chunked |= lower.startsWith("transfer-encoding:");
      if (lower.startsWith("content-length:")) {
        length = number(lower.substring(lower.indexOf(':') + 1), 10);
      }
    }
    if (!chunked) {
      copy(in, length, to);
      return;
    }
    for (int size = number(line(in), 16); size > 0; size = number(line(in), 16)) {
      copy(in, size, to);
      line(in);
    }
  }

  private void copy(InputStream in, long most, OutputStream to) throws Failure, IOException {
    long left = most;
    while (left > 0) {
      byte[] part = read(in, (int) Math.min(left, 64 << 10));
      if (part.length == 0) {
        return;
      }
      to.write(part);
      left -= part.length;
    }
  }

  private String line(InputStream in) throws Failure {
    StringBuilder line = new StringBuilder();
    while (line.length() < LONGEST_LINE) {
      byte[] next = read(in, 1);
      if (next.length == 0) {
        break;
      }
      if (next[0] == '\n') {
        return line.toString().strip();
      }
      line.append((char) next[0]);
    }
    throw brokenOff();
  }

  private byte[] read(InputStream in, int length) throws Failure {
    try {
      return in.readNBytes(length);
    } catch (IOException e) {
      throw brokenOff();
    }
  }

  private int number(String text, int radix) throws Failure {
    try {
      return Integer.parseInt(text.strip(), radix);
    } catch (NumberFormatException e) {
      throw brokenOff();
    }
  }

  Failure brokenOff() {
    return new Failure("the response on " + socket + " was incomplete or took too long: try again");
  }

  private Failure unanswered(IOException cause) {
    return new Failure(
        "no node answers on "
            + socket
            + " ("
            + cause.getMessage()
            + "): start the node and run this as its user, or set --data-dir");
  }

  private static Failure refusal(int status, byte[] body) {
    if (status == NOT_FOUND) {
      return new Failure("this node or its leader runs an older version of Waggle: upgrade it");
    }
    try {
      return new Failure(EngineJson.api().fromJson(body, Message.class).message());
    } catch (MalformedJsonException e) {
      return new Failure("the node responded with status " + status + ": see its log");
    }
  }
}
