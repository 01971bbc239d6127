package dev.waggle.cli.volume;

import dev.waggle.cli.command.Columns;
import dev.waggle.model.api.DataSize;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.api.VolumeListing.Copy;
import dev.waggle.model.api.VolumeListing.FirstNames;
import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Formats the table of {@code waggle volume ls}, with notes on omitted rows and advice. */
final class VolumeText {
  private static final int MAX_NAMES = 3;

  private VolumeText() {}

  static List<String> of(VolumeListing listing, boolean withSizes) {
    List<String> lines =
        new ArrayList<>(
            Columns.of(
                "NAME NODE PINNED STATE COPIES SERVICES CONTAINERS"
                    + (withSizes ? " SIZE FREE" : ""),
                Integer.MAX_VALUE,
                listing.rows().stream().map(row -> withSizes ? cellsWithSize(row) : cells(row))));
    if (lines.isEmpty()) {
      lines.add("No local volumes to list.");
    }
    if (listing.moreRows() > 0) {
      lines.add(
          "and "
              + listing.moreRows()
              + " more: \"docker volume ls\" on a node lists all of its own");
    }
    if (listing.unusedAnonymous() > 0) {
      lines.add(
          "Not listed: " + Words.count(listing.unusedAnonymous(), "unused anonymous volume") + ".");
    }
    listing.silent().forEach(why -> lines.add(why + ": only its pins are listed."));
    for (Copy row : listing.rows()) {
      row.advice()
          .ifPresent(text ->
              lines.addAll(
                  List.of("", row.name() + " on " + names(row.nodes()) + ":", "  " + text)));
      row.command().ifPresent(command -> lines.add("    " + command));
    }
    return lines;
  }

  private static List<String> cellsWithSize(Copy row) {
    DataSize size = row.size().orElse(DataSize.UNKNOWN);
    String otherwise = size.cutShort() ? "timed out" : "unknown";
    return Stream.concat(
            cells(row).stream(),
            Stream.of(
                size.measuring() ? "measuring" : size.bytes().map(Words::bytes).orElse(otherwise),
                size.freeBytes().map(Words::bytes).orElse("-")))
        .toList();
  }

  private static List<String> cells(Copy row) {
    return List.of(
        // An anonymous volume's whole name would widen every row.
        row.name().replaceFirst("^([0-9a-f]{12})[0-9a-f]{52}$", "$1..."),
        names(row.nodes()),
        row.pinned() ? "yes" : "no",
        row.old() ? "old copy" : row.state().apiName(),
        row.copies() > 1 && !row.old() ? "" + row.copies() : "-",
        names(row.services()),
        names(row.containers()));
  }

  private static String names(FirstNames all) {
    List<String> shown = all.names().stream().limit(MAX_NAMES).toList();
    int more = all.total() - shown.size();
    return shown.isEmpty()
        ? "-"
        : String.join(", ", shown) + (more > 0 ? " and " + more + " more" : "");
  }
}
