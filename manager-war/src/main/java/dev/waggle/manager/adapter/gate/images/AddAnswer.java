package dev.waggle.manager.adapter.gate.images;

import dev.waggle.json.EngineJson;
import dev.waggle.manager.adapter.gate.handler.ApiRequest;
import dev.waggle.manager.adapter.gate.handler.ClientConnection;
import dev.waggle.manager.adapter.gate.handler.Responder;
import dev.waggle.manager.adapter.gate.http.DockerAnswer;
import dev.waggle.manager.adapter.gate.http.JsonTree;
import dev.waggle.manager.adapter.gate.http.Refusal;
import dev.waggle.model.image.ImageAdded;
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

/** Runs an add, and streams its progress as Docker's JSON lines. A disconnect interrupts it. */
final class AddAnswer implements Responder {
  private static final Logger LOG = System.getLogger(AddAnswer.class.getName());

  private final ClientConnection client;
  private final ApiRequest request;
  private final Images images;
  private final Executor threads;
  private final FutureTask<Boolean> work = new FutureTask<>(this::add, true);
  private boolean stopped;

  AddAnswer(ClientConnection client, ApiRequest request, Images images, Executor threads) {
    this.client = client;
    this.request = request;
    this.images = images;
    this.threads = threads;
  }

  @Override
  public void start() {
    threads.execute(work);
  }

  private void add() {
    try {
      ImageAdded added =
          images.add(
              request.value("source"),
              request.value("repository"),
              request.caller().actor().orElse(""),
              this::report);
      onLoop(() -> end(Map.of("aux", added)));
    } catch (Refusal e) {
      onLoop(() -> fail(e.answer()));
    } catch (InterruptedException e) {
      onLoop(client::close);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.ERROR, "cannot store an image", e);
      onLoop(() -> fail(DockerAnswer.error(500, "cannot store the image: see the manager's log")));
    }
  }

  private void report(String id, String status, long current, long total) {
    Map<String, Long> detail = Map.of("current", current, "total", total);
    onLoop(
        () -> {
          if (client.channel().isWritable()) {
            send(Map.of("id", id, "status", status, "progressDetail", detail));
          }
        });
  }

  private void onLoop(Runnable action) {
    client
        .loop()
        .execute(
            () -> {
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
