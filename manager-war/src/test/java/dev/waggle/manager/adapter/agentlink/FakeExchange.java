package dev.waggle.manager.adapter.agentlink;

import jakarta.servlet.AsyncContext;
import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import jakarta.servlet.ReadListener;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.security.Principal;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** One request and its answer, as a server would hand them to a servlet. */
final class FakeExchange {
  private final Out out = new Out();
  private final AtomicInteger completions = new AtomicInteger();
  private final CompletableFuture<Void> completed = new CompletableFuture<>();
  private volatile int status = 200;
  private volatile @Nullable AsyncListener listener;
  private final HttpServletResponse response =
      fake(
          HttpServletResponse.class,
          (_, method, args) ->
              switch (method.getName()) {
                case "getOutputStream" -> out;
                case "setStatus" -> {
                  status = (int) args[0];
                  yield null;
                }
                default -> null;
              });
  private final AsyncContext async =
      fake(
          AsyncContext.class,
          (_, method, args) ->
              switch (method.getName()) {
                case "getResponse" -> response;
                case "addListener" -> {
                  listener = (AsyncListener) args[0];
                  yield null;
                }
                case "complete" -> {
                  completions.incrementAndGet();
                  completed.complete(null);
                  yield null;
                }
                default -> null;
              });

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  HttpServletRequest request(String path, String caller, byte[] body) {
    Map<String, Object> said =
        Map.of(
            "getPathInfo",
            path,
            "getUserPrincipal",
            (Principal) () -> caller,
            "getInputStream",
            new In(body),
            "startAsync",
            async);
    return fake(HttpServletRequest.class, (_, method, _) -> said.get(method.getName()));
  }

  HttpServletResponse response() {
    return response;
  }

  Out out() {
    return out;
  }

  /** Returns how often {@code AsyncContext.complete} was called. */
  int completions() {
    return completions.get();
  }

  CompletableFuture<Void> completed() {
    return completed;
  }

  /** Fires the async timeout. */
  void timesOut() throws IOException {
    AsyncListener told = listener;
    if (told == null) {
      throw new AssertionError("nobody listens");
    }
    told.onTimeout(new AsyncEvent(async));
  }

  int status() {
    return status;
  }

  /** An answer's body. */
  static final class Out extends ServletOutputStream {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    String written() {
      return bytes.toString(StandardCharsets.UTF_8);
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setWriteListener(WriteListener wanted) {
      throw new AssertionError("an answer is written at once");
    }

    @Override
    public void write(int b) {
      bytes.write(b);
    }
  }

  private static final class In extends ServletInputStream {
    private final ByteArrayInputStream bytes;

    In(byte[] body) {
      bytes = new ByteArrayInputStream(body);
    }

    @Override
    public int read() {
      return bytes.read();
    }

    @Override
    public int read(byte[] into, int offset, int length) {
      return bytes.read(into, offset, length);
    }

    @Override
    public boolean isFinished() {
      return bytes.available() == 0;
    }

    @Override
    public boolean isReady() {
      return true;
    }

    @Override
    public void setReadListener(ReadListener wanted) {
      throw new AssertionError("the body is read at once");
    }
  }
}
