package dev.waggle.model.site;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.function.ToIntBiFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The rule of a Traefik router, as far as a plain GET can be derived from it. */
public final class Rule {
  private static final int MAX_LENGTH = 10_000;
  private static final int MAX_DEPTH = 20;
  private static final int MAX_PATHS = 20;
  private static final int MAX_PRODUCT = 256;
  private static final int MAX_MATCHERS = 20;

  private static final Pattern TOKEN =
      Pattern.compile("\\G\\s*(&&|\\|\\||[!(),]|\\w+|`[^`]*`|\"[^\"\\\\]*\")");
  private static final Pattern HOST = Pattern.compile("[a-z0-9]([a-z0-9._-]{0,251}[a-z0-9])?");
  private static final Pattern PATH = Pattern.compile("/[\\w.~!$&'()*+,;=:@/-]{0,500}");

  /** Many-valued logic, ordered so that "and" is the minimum and "or" the maximum. */
  private static final int NO = -2;

  private static final int UNLIKELY = -1;
  private static final int PERHAPS = 0;
  private static final int YES = 2;

  private record Term(
      ToIntBiFunction<String, String> test, Supplier<List<Set<String>>> alternatives) {
    int match(String host, String path) {
      return test.applyAsInt(host, path);
    }
  }

  private final Deque<String> tokens = new ArrayDeque<>();
  private final Set<String> hosts = new LinkedHashSet<>();
  private final Set<String> paths = new LinkedHashSet<>(List.of("/"));
  private final Term root;
  private boolean isValid;

  public Rule(String text) {
    Matcher token = TOKEN.matcher(text);
    int end = 0;
    while (text.length() <= MAX_LENGTH && token.find()) {
      tokens.add(token.group(1));
      end = token.end();
    }
    isValid = text.substring(end).isBlank();
    root = or(0);
    isValid &= tokens.isEmpty();
  }

  /** False for a syntax error, and for the rare rule with escapes or beyond the limits. */
  public boolean isReadable() {
    return isValid;
  }

  /** Returns the name that is requested for a wildcard, such as {@code *.shop.example.com}. */
  public static String sample(String host) {
    return host.replaceFirst("^\\*\\.", "waggle-check.");
  }

  /** Returns the wildcard that matches the name. It stands for one label. */
  public static String wildcardOf(String host) {
    return host.replaceFirst("^[^.]+", "*");
  }

  /**
   * Returns the names in its {@code Host} matchers in lower case, and a sample of each wildcard.
   */
  public List<String> hosts() {
    return isValid ? List.copyOf(hosts) : List.of();
  }

  /** Whether a GET without further headers is certain to match. */
  public boolean matches(String host, String path) {
    return isValid && root.match(host, path) == YES;
  }

  /** Whether it matches unless the visitor has an address, header or query that it singles out. */
  public boolean matchesStranger(String host, String path) {
    return isValid && root.match(host, path) > PERHAPS;
  }

  /** Returns a path of this host that matches: the root, or else one that the rule names. */
  public Optional<String> path(String host) {
    return paths.stream().limit(MAX_PATHS).filter(path -> matches(host, path)).findFirst();
  }

  /**
   * Returns the rule as an "or" of sets of matchers, in one spelling. Two rules that have a set in
   * common compete for the same requests. Those of a huge rule may be incomplete.
   */
  public List<Set<String>> alternatives() {
    return isValid ? root.alternatives.get() : List.of();
  }

  /** Returns the host that one of the {@link #alternatives} requires. */
  public static Optional<String> hostOf(Set<String> matchers) {
    return matchers.stream()
        .filter(one -> one.startsWith("host "))
        .map(one -> one.substring("host ".length()))
        .findFirst();
  }

  private Term or(int depth) {
    List<Term> terms = new ArrayList<>();
    do {
      terms.add(and(depth));
    } while (take("||"));
    return new Term(
        (host, path) -> terms.stream().mapToInt(one -> one.match(host, path)).max().orElse(NO),
        () -> terms.stream().flatMap(one -> one.alternatives.get().stream()).distinct().toList());
  }

  private Term and(int depth) {
    List<Term> terms = new ArrayList<>();
    do {
      terms.add(single(depth));
    } while (take("&&"));
    return new Term(
        (host, path) -> terms.stream().mapToInt(one -> one.match(host, path)).min().orElse(NO),
        () ->
            terms.stream().map(one -> one.alternatives.get()).reduce(Rule::product).orElseThrow());
  }

  private static List<Set<String>> product(List<Set<String>> left, List<Set<String>> right) {
    List<Set<String>> product = new ArrayList<>();
    for (Set<String> one : left) {
      for (Set<String> other : right) {
        if (product.size() < MAX_PRODUCT && one.size() + other.size() <= MAX_MATCHERS) {
          Set<String> both = new TreeSet<>(one);
          both.addAll(other);
          product.add(both);
        }
      }
    }
    return product;
  }

  private Term single(int depth) {
    if (depth < MAX_DEPTH && take("!")) {
      Term negated = single(depth + 1);
      return new Term(
          (host, path) -> -negated.match(host, path),
          () ->
              List.of(
                  Set.of(
                      "not "
                          + Set.copyOf(negated.alternatives.get()).stream()
                              .map(Set::toString)
                              .sorted()
                              .toList())));
    }
    if (depth < MAX_DEPTH && take("(")) {
      Term inner = or(depth + 1);
      isValid &= take(")");
      return inner;
    }
    String name = next();
    isValid &= name.matches("\\w+") && take("(");
    List<String> arguments = new ArrayList<>();
    do {
      String quoted = next();
      isValid &= quoted.startsWith("`") || quoted.startsWith("\"");
      arguments.add(isValid ? quoted.substring(1, quoted.length() - 1) : "");
    } while (take(","));
    isValid &= take(")");
    String lower = name.toLowerCase(Locale.ROOT);
    return new Term(matcher(lower, arguments), () -> List.of(spelling(lower, arguments)));
  }

  private static Set<String> spelling(String name, List<String> arguments) {
    String first = arguments.getFirst();
    if (name.matches("host|method|header(regexp)?")) {
      first = first.toLowerCase(Locale.ROOT).replaceFirst("\\.$", "");
    }
    String rest = arguments.size() > 1 ? arguments.subList(1, arguments.size()).toString() : "";
    return name.equals("pathprefix") && first.equals("/")
        ? Set.of()
        : Set.of(name + " " + first + rest);
  }

  /** Traefik 3 takes one argument. With several it drops the router, which a request then shows. */
  private ToIntBiFunction<String, String> matcher(String name, List<String> arguments) {
    if (name.equals("host")) {
      List<String> names = arguments.stream().map(one -> one.toLowerCase(Locale.ROOT)).toList();
      names.stream().map(Rule::sample).filter(HOST.asMatchPredicate()).forEach(hosts::add);
      return (host, _) -> names.contains(host) || names.contains(wildcardOf(host)) ? YES : NO;
    }
    if (name.equals("path") || name.equals("pathprefix")) {
      arguments.stream().filter(PATH.asMatchPredicate()).forEach(paths::add);
      boolean isPrefix = !name.equals("path");
      return (_, path) ->
          arguments.stream().anyMatch(isPrefix ? path::startsWith : path::equals) ? YES : NO;
    }
    int guess = name.matches("clientip|header|query") ? UNLIKELY : PERHAPS;
    return (_, _) -> guess;
  }

  private String next() {
    return tokens.isEmpty() ? "" : tokens.remove();
  }

  private boolean take(String token) {
    return token.equals(tokens.peek()) && tokens.remove(token);
  }
}
