package dev.waggle.it.golden;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/**
 * Other names, labels, images and counts, drawn from a seed. They are put into a recording before
 * it is played, into its answers too: a server that answered what was recorded would fail.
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

  /** A word keeps its beginning, because filters ask for beginnings. */
  String words(String text) {
    return WORD.matcher(text).replaceAll(word -> word.group() + ending(word.group()));
  }

  /** Takes the endings off again, so that differences read the same with every seed. */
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

  /** The call with a number of replicas from {@code least} to {@code most} for the recorded one. */
  JsonNode replicas(JsonNode call, int recorded, int least, int most) {
    int drawn = new SplittableRandom(seed * 31 + recorded).nextInt(least, most + 1);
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
