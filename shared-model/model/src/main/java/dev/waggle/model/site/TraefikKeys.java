package dev.waggle.model.site;

import dev.waggle.model.meta.Spelling;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Finds Traefik's labels that can have no effect. It knows only the structure that is stable. */
public final class TraefikKeys {
  private static final int MAX_LENGTH = 300;

  /** The words that may follow a word. Whatever follows another is accepted. */
  private static final Map<String, List<String>> NEXT =
      """
      traefik: enable http tcp udp tls swarm docker
      http: routers services middlewares serverstransports
      tcp: routers services middlewares serverstransports
      udp: routers services
      swarm: network lbswarm
      docker: network lbswarm allownonrunning
      routers: rule entrypoints middlewares service priority tls observability rulesyntax parentrefs
      services: loadbalancer weighted mirroring failover highestrandomweight middlewares
      loadbalancer: server servers sticky healthcheck passhostheader serverstransport strategy
      server: port scheme url weight
      tls: certresolver domains options passthrough stores
      """
          .lines()
          .map(row -> row.split(": "))
          .collect(Collectors.toMap(row -> row[0], row -> List.of(row[1].split(" "))));

  /** After these the list is complete. After the others only a near miss is a mistake. */
  private static final Set<String> CLOSED = Set.of("http", "tcp", "udp", "routers", "services");

  /** Traefik knows these keys, but silently drops them from labels. */
  private static final Pattern NOT_FOR_LABELS =
      Pattern.compile(
          "(?i)traefik\\.(tls\\.(options|certificates)|(http|tcp|udp)\\.(serverstransports|routers\\.[^.]+\\.parentrefs|services\\.[^.]+\\.(weighted|mirroring|failover|highestrandomweight)))\\b");

  /** The keys whose values name other objects, each perhaps with its provider. */
  private static final Pattern REFERENCE =
      Pattern.compile(
          "(?i)traefik\\..*\\.(middlewares|service|serverstransport|options)(\\[\\d+])?");

  private static final Pattern DOCKER_PROVIDER = Pattern.compile("@docker\\s*(,|$)");

  /** The keys that can keep visitors out. A router's parent brings its own middlewares. */
  private static final Pattern PROTECTION =
      Pattern.compile(
          "(?i)traefik\\.(tls\\.options|(http|tcp)\\.(middlewares|(routers|services)\\.[^.]+\\.(middlewares|tls\\.options|parentrefs)))\\b");

  private TraefikKeys() {}

  /** Whether the label, spelt as it was meant, may be what keeps visitors out. */
  public static boolean protects(String key, String value) {
    String meant = meant(key).orElse(key);
    return PROTECTION.matcher(meant).lookingAt()
        || (meant.equals("traefik.enable") && value.equalsIgnoreCase("false"));
  }

  /** Says why the label has no effect, and what to do. It does not quote the value. */
  public static Optional<String> problem(String key, String value) {
    if (NOT_FOR_LABELS.matcher(key).lookingAt()) {
      return Optional.of(
          "labels cannot set this key, so Traefik ignores it: define it in Traefik's file provider, and refer to it as NAME@file");
    }
    if (REFERENCE.matcher(key).matches() && DOCKER_PROVIDER.matcher(value).find()) {
      return Optional.of(
          "Traefik finds what a swarm's labels define under @swarm, not @docker, and drops a router that refers to nothing: remove the suffix @docker");
    }
    // A mistyped KEY:VALUE has its value in the key.
    return meant(key)
        .map(meant ->
            "Traefik does not know this key: the nearest is " + meant.split("[:\\s]", 2)[0]);
  }

  /** Returns the key that was probably meant, if this one is wrong. */
  public static Optional<String> meant(String key) {
    String lower = key.toLowerCase(Locale.ROOT);
    if (key.length() > MAX_LENGTH || !TraefikLabels.isForTraefik(lower)) {
      return Optional.empty();
    }
    List<String> words = new ArrayList<>(List.of(lower.split("\\.", -1)));
    // A word such as "traffic" may be meant as it is.
    if (!words.set(0, "traefik").equals("traefik") && !next("traefik").contains(words.get(1))) {
      return Optional.empty();
    }
    String parent = "traefik";
    for (int i = 1; i < words.size() && NEXT.containsKey(parent); i++) {
      if (parent.equals("routers") || parent.equals("services")) {
        if (i == words.size() - 1) {
          words.add(i, "NAME");
        }
        i++;
      }
      correct(words, i, parent);
      parent = words.get(i);
    }
    return Optional.of(String.join(".", words)).filter(meant -> !meant.equals(lower));
  }

  private static void correct(List<String> words, int index, String parent) {
    String word = words.get(index);
    String bare = word.replaceFirst("\\[\\d+]$", "");
    List<String> known = next(parent);
    if (known.contains(bare)) {
      return;
    }
    String nearest = Spelling.nearest(bare, known);
    Optional<String> skipped = known.stream().filter(one -> next(one).contains(bare)).findFirst();
    boolean isNear = Spelling.distance(bare, nearest) <= (nearest.length() > 4 ? 2 : 1);
    if (skipped.isPresent() && !isNear && !skipped.get().matches("routers|services")) {
      words.add(index, skipped.get());
    } else if (isNear || CLOSED.contains(parent)) {
      words.set(index, nearest);
    }
  }

  private static List<String> next(String word) {
    return NEXT.getOrDefault(word, List.of());
  }
}
