package dev.waggle.cli.local;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.waggle.cli.command.Caller;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.values.GitHead;
import dev.waggle.node.Threads;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Asks git for the commit of a directory. */
public record GitCommit(Caller caller, Path directory, Duration limit) {

  /** Gives {@code 3f2a1c9-dirty Subject (Author)}, or nothing if git fails or is too slow. */
  public CompletableFuture<String> describe() {
    return CompletableFuture.supplyAsync(this::read, Threads.perTask("waggle-git"))
        .orTimeout(limit.toMillis(), MILLISECONDS)
        .exceptionally(_ -> "");
  }

  /** Empty outside a repository, and in a directory that the commit lacks. */
  public static Optional<GitHead> head(Git git, boolean allowOlder) {
    return git.run(List.of("rev-parse", "HEAD:./"))
        .flatMap(_ -> git.run(List.of("rev-list", "-1", "--timestamp", "HEAD", "--")))
        .map(line -> List.of(line.strip().split(" ", 2)))
        .map(words ->
            new GitHead(
                new GitHead.Commit(
                    words.getLast(), Instant.ofEpochSecond(Long.parseLong(words.getFirst()))),
                commits(git, "HEAD^@"),
                commits(git, "--ancestry-path", "--all", "^HEAD"),
                allowOlder));
  }

  private static List<String> commits(Git git, String... range) {
    return git.run(
            Stream.of(List.of("rev-list", "-100"), List.of(range), List.of("--"))
                .flatMap(List::stream)
                .toList())
        .orElse("")
        .lines()
        .toList();
  }

  private String read() {
    Git git = new Git(caller, directory, limit);
    return git.run(List.of("rev-parse", "HEAD:./")) // fails in a directory that the commit lacks
        .flatMap(_ ->
            git.withoutFilters("status", "--porcelain", "-unormal", "--ignore-submodules=dirty"))
        .flatMap(git::run)
        .map(changes -> "--format=%h" + (changes.isBlank() ? "" : "-dirty") + " %s (%an)")
        .flatMap(format ->
            git.run(List.of("log", "-1", "--no-show-signature", "--encoding=UTF-8", format)))
        .map(line -> Printable.cut(Printable.line(line.strip()), 200))
        .orElse("");
  }
}
