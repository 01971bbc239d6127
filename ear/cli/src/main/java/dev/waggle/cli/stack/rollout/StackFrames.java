package dev.waggle.cli.stack.rollout;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Shortens stack traces, so that a log's last lines show the cause. The console has frames.js. */
final class StackFrames {
  /** Of Java, Node.js and .NET; of Ruby; of PHP; of Go, which takes two lines. */
  private static final Pattern FRAME =
      Pattern.compile(
          "\\s+(at .*(\\(|:\\d)|\\.\\.\\. \\d+ (more|common frames omitted))"
              + "|\\s+from \\S+:\\d|\\S+:\\d+:in [`'][^']*'$"
              + "|#\\d+ \\S+\\(\\d+\\): "
              + "|[\\w./*()-]++[\\p{XDigit}x{}?,. ]*+\\)?(?<=\\))$|\\t\\S+\\.go:\\d");

  private StackFrames() {}

  /** Replaces each run of frames with its first one, and counts the others. */
  static List<String> fold(List<String> lines) {
    List<String> folded = new ArrayList<>();
    for (int first = 0; first < lines.size(); ) {
      int end = first + 1;
      while (end < lines.size() && isFrame(lines.get(first)) && isFrame(lines.get(end))) {
        end++;
      }
      int more = end - first - 1;
      folded.add(lines.get(first) + (more == 0 ? "" : " [+" + more + " more]"));
      first = end;
    }
    return folded;
  }

  private static boolean isFrame(String line) {
    return FRAME.matcher(line).lookingAt();
  }
}
