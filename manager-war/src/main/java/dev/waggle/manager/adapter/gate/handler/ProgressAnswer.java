package dev.waggle.manager.adapter.gate.handler;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;

/** Runs long work, and streams its progress as Docker's JSON lines. A disconnect interrupts it. */
public final class ProgressAnswer implements Responder {
  private static final Logger LOG = System.getLogger(ProgressAnswer.class.getName());

  /** Returns the result, or throws a {@link Refusal}. */
  public interface Work {
    Object run(Progress progress) throws InterruptedException;
  }

  private final ClientConnection client;
  private final ApiRequest request;
  private final Executor threads;
  private final FutureTask<Boolean> work;
  private boolean stopped;

  /**
   * @param what completes "cannot"
   */
  public ProgressAnswer(
      ClientConnection client, ApiRequest request, Executor threads, String what, Work work) {
    this.client = client;
    this.request = request;
    this.threads = threads;
    this.work = new FutureTask<>(() -> run(what, work), true);
  }

  @Override
  public void start() {
    threads.execute(work);
  }

  private void run(String what, Work steps) {
    try {
      Object result = steps.run(this::report);
      onLoop(() -> end(Map.of("aux", result)));
    } catch (Refusal e) {
      onLoop(() -> fail(e.answer()));
    } catch (InterruptedException _) {
      onLoop(client::close);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "cannot " + what, e);
      onLoop(() -> fail(DockerAnswer.error(500, "cannot " + what + ": see the manager's log")));
    }
  }

  private void report(String id, String status, long current, long total) {
    Map<String, Long> detail = Map.of("current", current, "total", total);
    onLoop(() -> {
      if (client.channel().isWritable()) {
        send(Map.of("id", id, "status", status, "progressDetail", detail));
      }
    });
  }

  private void onLoop(Runnable action) {
    client
        .loop()
        .execute(() -> {
          if (!stopped) {
            action.run();
          }
        });
  }

  private void fail(DockerAnswer error) {
    if (client.hasAnswerStarted()) {
      Object detail = JsonTree.parse(error);
      end(Map.of("errorDetail", detail, "error", JsonTree.text(detail, "message")));
    } else {
      client.finishWith(error);
    }
  }

  private void end(Map<String, Object> line) {
    send(line);
    client.answer(LastHttpContent.EMPTY_LAST_CONTENT);
  }

  private void send(Map<String, Object> line) {
    if (!client.hasAnswerStarted()) {
      HttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      head.headers().set(HttpHeaderNames.CONTENT_TYPE, "application/json");
      HttpUtil.setTransferEncodingChunked(
          head, request.head().protocolVersion().equals(HttpVersion.HTTP_1_1));
      client.answer(head);
    }
    client.write(
        Unpooled.copiedBuffer(EngineJson.api().toJson(line) + "\n", StandardCharsets.UTF_8));
    client.flush();
  }

  @Override
  public void stop() {
    stopped = true;
    work.cancel(true);
  }
}
