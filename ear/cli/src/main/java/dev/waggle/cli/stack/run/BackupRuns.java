package dev.waggle.cli.stack.run;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.waggle.cli.command.Failure;
import dev.waggle.cli.command.Terminal;
import dev.waggle.cli.stack.api.Polling;
import dev.waggle.cli.stack.api.StackApi;
import dev.waggle.json.EngineJson;
import dev.waggle.model.stack.CopyRequest;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.RunRequest;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs commands of deployed backup jobs. It uses only what the jobs of 0.6 have, too, and decides
 * by exit status and JSON.
 */
public record BackupRuns(StackApi api, Terminal terminal, Polling polling) {
  private static final String INCOMPLETE = "incomplete";

  /** restic's status if the server answers, and has no repository. The first backup creates it. */
  private static final int NO_REPOSITORY = 10;

  /** restic itself would try a dead server for 15 minutes. */
  private static final Duration LIST_TIMEOUT = Duration.ofSeconds(90);

  /** A row of restic's list. */
  public record Snapshot(
      String id, String time, Optional<List<String>> tags, Optional<String> original) {
    public Instant takenAt() {
      return OffsetDateTime.parse(time).toInstant();
    }

    private boolean isIncomplete() {
      return tags.orElse(List.of()).contains(INCOMPLETE);
    }
  }

  /**
   * Returns the newest complete snapshot, if there is one. Fails if the list cannot be read.
   *
   * @param hosts the names under which restic has the job's snapshots
   */
  public Optional<Snapshot> newest(String job, List<String> hosts) {
    Stream<String> filter = hosts.stream().flatMap(host -> Stream.of("--host", host));
    String json =
        restic(
            job,
            Stream.concat(Stream.of("snapshots", "--json"), filter),
            "list its snapshots",
            true);
    List<Snapshot> all = EngineJson.api().listFromJson(json.getBytes(UTF_8), Snapshot.class);
    // An append-only repository keeps the original of a marked snapshot.
    List<String> marked =
        all.stream()
            .filter(Snapshot::isIncomplete)
            .flatMap(one -> one.original().stream())
            .toList();
    Comparator<Snapshot> byTime = Comparator.comparing(Snapshot::takenAt);
    List<Snapshot> own = all.stream().filter(one -> !marked.contains(one.id())).toList();
    // The job warns only if it chooses by itself.
    own.stream()
        .max(byTime)
        .filter(Snapshot::isIncomplete)
        .ifPresent(one ->
            warn(
                "the snapshot %.8s of %s, of %s, is the newest, but incomplete. Only the job's command restore takes it, by its ID"
                    .formatted(one.id(), job, one.takenAt().truncatedTo(ChronoUnit.SECONDS))));
    return own.stream().filter(one -> !one.isIncomplete()).max(byTime);
  }

  private void warn(String text) {
    terminal.printErr(List.of(Note.warning(text)));
  }

  /** Loads a snapshot of the job into another stack, and returns the exit status. */
  public int copy(String target, CopyRequest copy, String job, String snapshot) {
    return new OneOffRun(
            RunRequest.of(job),
            name -> api.plan(target, "restore/run", new CopyRequest.Run(name, copy, job, snapshot)),
            api,
            terminal,
            polling)
        .run(terminal);
  }

  /** Reads the whole snapshot, and fails unless all of it has its checksums. */
  public void requireReadable(String job, String snapshot) {
    restic(
        job,
        Stream.of("dump", "--target", "/dev/null", snapshot, "/"),
        "read the snapshot %.8s".formatted(snapshot),
        false);
  }

  /** Only reads the repository. It needs no data, so it also runs while that is on a lost node. */
  private String restic(String job, Stream<String> words, String purpose, boolean isList) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int status =
        runOf(
                RunRequest.of(job)
                    .withCommand(Stream.concat(Stream.of("restic", "--no-lock"), words).toList())
                    .withWithoutData(Optional.of(true)))
            .within(isList ? Optional.of(LIST_TIMEOUT) : Optional.empty())
            .run(
                new Terminal(
                    InputStream.nullInputStream(),
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(err, true, UTF_8),
                    false,
                    false));
    if (isList && status == NO_REPOSITORY) {
      warn(
          "%s finds no repository. If it has ever saved, the address in its secret backup is wrong: mend that, deploy, and try again"
              .formatted(job));
      return "[]";
    }
    // restic leaves a damaged snapshot out of its list, with only a warning.
    if (status != 0 || (out.size() > 0 && err.size() > 0)) {
      err.toString(UTF_8).lines().forEach(terminal::printProgress);
      throw new Failure(
          "%s cannot %s: check the repository's server, and the job's secret backup"
              .formatted(job, purpose));
    }
    return out.toString(UTF_8);
  }

  private OneOffRun runOf(RunRequest request) {
    RunSource.Chosen deployed = new RunSource.Chosen("", request.service(), Optional.empty());
    return new OneOffRun(request, deployed, api, terminal, polling);
  }
}
