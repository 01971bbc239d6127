package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * Randomizes the names, labels, images and counts in a recording's requests and responses before
 * the replay. So a server that only echoed the recorded responses would fail.
 */
final class Disguise {
  /** Only words that Docker itself does not use in an answer. */
  private static final String WORDS =
      "helloworld|web|viafollower|glob|gjob|job(?=\\d)|pub|noimg|pend|bigmem|failonce|hostport|maxper"
          + "|gres|bindmnt|upd|talk|talktty|onnet|hostnet|shop|ev|raw(?=1)|py(?=\\d)|plat|nowhere|priv"
          + "|db_password|site|tmpl|evsec|evcfg|pysec|pycfg|ov|rawnet|evnet|pynet|localbr"
          + "|tier|rack|ssd|production|traefik|alpine|redis|nginx|nosuch";

  private static final Pattern WORD =
      Pattern.compile("(?:(?<![A-Za-z0-9])|(?<=%22))(?:" + WORDS + ")(?=\\d?(?![A-Za-z0-9]))");

  private final long seed;

  Disguise(long seed) {
    this.seed = seed;
  }

  /** Appends a random suffix to each word. The prefix stays, because filters match prefixes. */
  String words(String text) {
    return WORD.matcher(text).replaceAll(word -> word.group() + ending(word.group()));
  }

  /** Removes the suffixes, so that differences read the same with every seed. */
  String plain(String text) {
    return Pattern.compile("(" + WORDS.replaceAll("\\(.*?\\)", "") + ")(z[a-z]{2})")
        .matcher(text)
        .replaceAll(
            word -> word.group(2).equals(ending(word.group(1))) ? word.group(1) : word.group());
  }

  private String ending(String word) {
    SplittableRandom random = new SplittableRandom(seed * 31 + word.hashCode());
    return "z" + (char) random.nextInt('a', 'z') + (char) random.nextInt('a', 'z');
  }

  /** Replaces the recorded replica count with a random one in the given range. */
  JsonNode replicas(JsonNode call, int recorded, int min, int max) {
    int drawn = new SplittableRandom(seed * 31 + recorded).nextInt(min, max + 1);
    Pattern count =
        Pattern.compile(
            "(?<=--replicas |[a-z]=|scaled to |progress: |out of |scale\\(|Replicas\": |Replicas:\t|\\b\\d/)"
                + recorded
                + "\\b");
    JsonNode changed =
        Calls.rewritten(call, text -> count.matcher(text).replaceAll(String.valueOf(drawn)));
    for (JsonNode mode : changed.findValues("Replicated")) {
      if (mode.path("Replicas").asInt() == recorded) {
        ((ObjectNode) mode).put("Replicas", drawn);
      }
    }
    return changed;
  }
}
