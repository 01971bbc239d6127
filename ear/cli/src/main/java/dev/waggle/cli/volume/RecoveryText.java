package dev.waggle.cli.volume;

import dev.waggle.model.api.Recovery;
import dev.waggle.model.api.Recovery.Restore;
import dev.waggle.model.meta.Words;
import java.time.Duration;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** What {@code waggle volume recover} says before it asks. Times are in the user's zone. */
record RecoveryText(ZonedDateTime now) {

  String heading(Recovery recovery) {
    return recovery
        .begun()
        .map(
            begun -> "The recovery of %s began at %s.".formatted(recovery.node(), time(begun.at())))
        .orElse("%s is Down since %s.".formatted(recovery.node(), time(recovery.downSince())));
  }

  List<String> plan(Recovery plan) {
    int width = plan.data().stream().mapToInt(one -> one.name().length()).max().orElse(1);
    List<String> lines = new ArrayList<>();
    for (Recovery.Data data : plan.data()) {
      fates(plan, data)
          .forEach(fate -> lines.add(("  %-" + width + "s  %s").formatted(data.name(), fate)));
    }
    List<String> stopped =
        plan.data().stream().flatMap(one -> one.stopped().stream()).distinct().sorted().toList();
    List<String> open =
        plan.restores().stream()
            .flatMap(one -> one.server().stream())
            .filter(server ->
                plan.restores().stream()
                    .noneMatch(one ->
                        one.server().equals(Optional.of(server)) && one.snapshot().isEmpty()))
            .filter(stopped::contains)
            .distinct()
            .toList();
    if (!stopped.isEmpty()) {
      lines.add("Stopped until their data is back: " + String.join(", ", stopped));
    }
    if (!open.isEmpty()) {
      lines.add(
          "Runs empty during its restore, so keep clients outside its stack away: "
              + String.join(", ", open));
    }
    return lines;
  }

  private List<String> fates(Recovery plan, Recovery.Data data) {
    List<Restore> restores = plan.restoresOf(data.name());
    if (restores.isEmpty()) {
      return List.of(
          data.ofMember()
              ? "is copied from the other members of its cluster"
              : "no backup: all of it is lost");
    }
    return restores.stream()
        .map(one ->
            one.snapshot()
                .map(snapshot -> loss(snapshot.takenAt(), plan.downSince()))
                .orElse(one.job().service() + " has no complete snapshot"))
        .toList();
  }

  private String loss(Instant saved, Instant lost) {
    long minutes = Math.max(1, Math.ceilDiv(Duration.between(saved, lost).toSeconds(), 60));
    String span =
        minutes < 120
            ? Words.count(minutes, "minute", "is", "are")
            : minutes < 72 * 60
                ? Math.round(minutes / 60.0) + " hours are"
                : Math.round(minutes / (24 * 60.0)) + " days are";
    return "snapshot of %s: %s lost".formatted(time(saved), span);
  }

  private String time(Instant instant) {
    ZonedDateTime then = instant.atZone(now.getZone());
    boolean isToday = then.toLocalDate().equals(now.toLocalDate());
    return DateTimeFormatter.ofPattern(isToday ? "HH:mm" : "uuuu-MM-dd HH:mm", Locale.ROOT)
        .format(then);
  }
}
