package dev.waggle.it.soak;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Checks that directories level off. Logs and databases grow and shrink by turns, so two
 * measurements cannot tell. It compares the medians of the run's thirds.
 */
final class Plateau {
  /** Less than the layer of one build. */
  private static final long TOLERANCE_KB = 512;

  private final Map<String, List<Long>> samples = new TreeMap<>();

  void add(String directory, long kilobytes) {
    samples.computeIfAbsent(directory, _ -> new ArrayList<>()).add(kilobytes);
  }

  List<String> violations() {
    return samples.entrySet().stream()
        .filter(directory -> grows(directory.getValue()))
        .map(directory -> "does not level off: " + row(directory))
        .toList();
  }

  List<String> table() {
    return samples.entrySet().stream().map(Plateau::row).toList();
  }

  List<String> allSamples() {
    return samples.entrySet().stream().map(Object::toString).toList();
  }

  private static boolean grows(List<Long> sizes) {
    return median(sizes, 2) > Math.max(median(sizes, 0), median(sizes, 1)) + TOLERANCE_KB;
  }

  private static String row(Map.Entry<String, List<Long>> directory) {
    List<Long> sizes = directory.getValue();
    return "%-16s %8d %8d %8d"
        .formatted(directory.getKey(), median(sizes, 0), median(sizes, 1), median(sizes, 2));
  }

  private static long median(List<Long> sizes, int third) {
    List<Long> sorted =
        sizes.subList(sizes.size() * third / 3, sizes.size() * (third + 1) / 3).stream()
            .sorted()
            .toList();
    return sorted.isEmpty() ? 0 : sorted.get((sorted.size() - 1) / 2);
  }
}
