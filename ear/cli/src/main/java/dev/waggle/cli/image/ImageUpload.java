package dev.waggle.cli.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Connection;
import dev.waggle.cli.command.DockerCli;
import dev.waggle.cli.command.Duplex;
import dev.waggle.cli.command.ErrorResponse;
import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Person;
import dev.waggle.model.image.UploadTerms;
import dev.waggle.model.meta.Words;
import dev.waggle.node.LocalHttpExchange;
import dev.waggle.node.Threads;
import dev.waggle.node.http.HttpHead;
import dev.waggle.protocol.Paths;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/** Sends an image of the user's own engine to the manager. */
record ImageUpload(ImageApi api, DockerCli engine) {
  private static final Duration SAVE_TIMEOUT = Duration.ofHours(2);
  private static final Duration UPLOAD_TIMEOUT = Duration.ofDays(1);

  /** Only for a connection that died silently: the manager reports progress, and ends a stall. */
  private static final Duration SILENCE = Duration.ofMinutes(10);

  /** Returns the stored image's name, once a majority of the managers holds it. */
  String send(String tag, String repository) {
    UploadTerms terms = api.connection().get(Paths.IMAGE_UPLOAD + "?layers=1", UploadTerms.class);
    // /tmp is often in memory.
    String usual = Files.isWritable(Path.of("/var/tmp")) ? "/var/tmp" : "/tmp";
    Path directory = Path.of(engine.caller().setting("TMPDIR").orElse(usual));
    try (NewFiles files = new NewFiles(directory, Set.copyOf(terms.layers()))) {
      api.progress().accept("Reading the image from the engine; a large one takes minutes");
      engine
          .connection()
          .send("GET", "/images/" + tag + "/get", "", SAVE_TIMEOUT, saved -> read(saved, files));
      api.progress().accept("Uploading " + Words.bytes(files.length()));
      return post(files, repository);
    } catch (IOException e) {
      throw Failure.of("cannot copy the image from its engine to " + directory + " (TMPDIR)", e);
    }
  }

  private static NewFiles read(LocalHttpExchange saved, NewFiles files) throws IOException {
    if (saved.status() != 200) {
      throw ErrorResponse.of(saved.answer());
    }
    files.read(saved.body());
    return files;
  }

  private String post(NewFiles files, String repository) {
    Connection manager = api.connection();
    try (Duplex line = manager.open();
        LocalHttpExchange answer =
            new LocalHttpExchange(line.in(), UPLOAD_TIMEOUT, _ -> hangUp(line))) {
      String query = "?repository=" + URLEncoder.encode(repository, UTF_8) + "&" + files.query();
      byte[] head =
          HttpHead.request("POST", Paths.IMAGE_UPLOAD + query, "waggle")
              .with(
                  Person.HEADER,
                  "Content-Type: application/octet-stream",
                  "Content-Length: " + files.length())
              .bytes();
      // The manager reports progress, and may refuse, while the body is still being sent.
      Threads.daemon("upload", () -> write(head, files, line)).start();
      answer.limitSilence(SILENCE);
      return api.follow(answer).name();
    } catch (IOException e) {
      throw new Failure(
          "the upload to %s broke off (%s), and no service was changed: try again"
              .formatted(manager.name(), e.getMessage()));
    }
  }

  private static void write(byte[] head, NewFiles files, Duplex line) {
    try {
      line.out().send(head);
      files.sendTo(line.out());
    } catch (IOException _) {
      // The answer, or its absence, says why.
    }
  }

  private static void hangUp(Duplex line) {
    try {
      line.close();
    } catch (IOException _) {
      // Nothing more is read or sent.
    }
  }
}
