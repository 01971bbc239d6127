package dev.waggle.up;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;
import org.jspecify.annotations.Nullable;

/**
 * The node's log, {@code DATA/log/server.0.log}, with two older files. Records that cannot be
 * written are buffered in memory. The JDK's handler garbles them, and never logs again once a
 * rotation has failed. Thread-safe.
 */
public final class LogFile extends Handler {
  private static final int FILES = 3;
  private static final long FILE_BYTES = 10 << 20;

  /** The buffer's limit. Later records are dropped, since the first ones explain a fault best. */
  static final int BUFFER_BYTES = 512 << 10;

  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Path directory;
  private final long fileBytes;
  private final Consumer<String> console;
  private final Deque<byte[]> buffer = new ArrayDeque<>();
  private int bufferedBytes;
  private long dropped;
  private boolean failing;
  private boolean closed;

  /** Not a FileChannel, which would close when an interrupted thread logs. */
  private @Nullable RandomAccessFile file;

  /** Called by the LogManager, because {@code logging.properties} names this handler. */
  public LogFile() throws ReflectiveOperationException {
    this(
        Path.of(System.getProperty("waggle.data.dir"), "log"),
        FILE_BYTES,
        Class.forName(
                LogManager.getLogManager().getProperty(LogFile.class.getName() + ".formatter"))
            .asSubclass(Formatter.class)
            .getConstructor()
            .newInstance(),
        Console::print);
  }

  LogFile(Path directory, long fileBytes, Formatter formatter, Consumer<String> console) {
    this.directory = directory;
    this.fileBytes = fileBytes;
    this.console = console;
    setFormatter(formatter);
  }

  @Override
  public void publish(LogRecord record) {
    if (isLoggable(record)) {
      add(formatted(record));
    }
  }

  private byte[] formatted(LogRecord record) {
    try {
      return getFormatter().format(record).getBytes(UTF_8);
    } catch (RuntimeException _) {
      return (record.getMessage() + "\n").getBytes(UTF_8); // logging must not fail its caller
    }
  }

  private synchronized void add(byte[] text) {
    if (closed) {
      return;
    }
    if (failing && (dropped > 0 || bufferedBytes + text.length > BUFFER_BYTES)) {
      dropped++;
      return;
    }
    enqueue(text);
    if (!failing) {
      writeOrRetry();
    }
  }

  private void enqueue(byte[] text) {
    buffer.addLast(text);
    bufferedBytes += text.length;
  }

  private void writeOrRetry() {
    try {
      writeBuffer();
    } catch (IOException e) {
      failing = true;
      console.accept("cannot write " + pathOf(0) + "; will retry: " + e.getMessage());
      Thread thread = new Thread(this::retry, "log-retry");
      thread.setDaemon(true);
      thread.setContextClassLoader(LogFile.class.getClassLoader());
      thread.start();
    }
  }

  private void retry() {
    try {
      do {
        Thread.sleep(RETRY);
      } while (!catchUp());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Retries writing the buffered records. Returns whether none is left. */
  private synchronized boolean catchUp() {
    if (closed || !failing) {
      return true;
    }
    try {
      writeBuffer();
      if (dropped > 0) {
        String gap = dropped + " records are missing here: the log could not be written";
        enqueue(formatted(new LogRecord(Level.WARNING, gap)));
        dropped = 0;
        writeBuffer();
      }
    } catch (IOException _) {
      return false;
    }
    failing = false;
    console.accept("writing " + pathOf(0) + " again");
    return true;
  }

  private void writeBuffer() throws IOException {
    while (!buffer.isEmpty()) {
      append(buffer.getFirst());
      bufferedBytes -= buffer.removeFirst().length;
    }
  }

  /** Appends a whole record or nothing. Seeks each time: an operator may truncate the file. */
  private void append(byte[] text) throws IOException {
    RandomAccessFile out = open();
    long end = out.length();
    if (end >= fileBytes) {
      rotate();
      out = open();
      end = out.length();
    }
    try {
      out.seek(end);
      out.write(text);
    } catch (IOException e) {
      try {
        out.setLength(end);
      } finally {
        closeFile(); // so that deleting the file frees its space
      }
      throw e;
    }
  }

  private RandomAccessFile open() throws IOException {
    if (file == null) {
      file = new RandomAccessFile(pathOf(0).toFile(), "rw");
    }
    return file;
  }

  private void rotate() throws IOException {
    closeFile();
    for (int age = FILES - 1; age > 0; age--) {
      if (Files.exists(pathOf(age - 1))) {
        Files.move(pathOf(age - 1), pathOf(age), StandardCopyOption.ATOMIC_MOVE);
      }
    }
  }

  private void closeFile() throws IOException {
    RandomAccessFile open = file;
    file = null;
    if (open != null) {
      open.close();
    }
  }

  private Path pathOf(int age) {
    return directory.resolve("server." + age + ".log");
  }

  @Override
  public void flush() {
    catchUp();
  }

  @Override
  public synchronized void close() {
    catchUp();
    closed = true;
    try {
      closeFile();
    } catch (IOException e) {
      console.accept("cannot close " + pathOf(0) + ": " + e.getMessage());
    }
  }
}
