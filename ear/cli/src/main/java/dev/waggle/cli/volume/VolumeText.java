package dev.waggle.cli.volume;

import dev.waggle.cli.command.Columns;
import dev.waggle.model.api.VolumeListing;
import dev.waggle.model.api.VolumeListing.Copy;
import dev.waggle.model.api.VolumeListing.FirstNames;
import dev.waggle.model.meta.Words;
import java.util.ArrayList;
import java.util.List;

/** Formats the table of {@code waggle volume ls}, with notes on omitted rows and advice. */
final class VolumeText {
  private static final int MAX_NAMES = 3;

  private VolumeText() {}

  static List<String> of(VolumeListing listing) {
    List<String> lines =
        new ArrayList<>(
            Columns.of(
                "NAME NODE PINNED STATE COPIES SERVICES CONTAINERS",
                Integer.MAX_VALUE,
                listing.rows().stream().map(VolumeText::cells)));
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
          .ifPresent(
              text ->
                  lines.addAll(
                      List.of("", row.name() + " on " + names(row.nodes()) + ":", "  " + text)));
      row.command().ifPresent(command -> lines.add("    " + command));
    }
    return lines;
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
