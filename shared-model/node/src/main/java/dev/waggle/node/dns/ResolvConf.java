package dev.waggle.node.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The three settings of a resolver, from a {@code resolv.conf}, an engine or a container. */
public record ResolvConf(List<String> servers, List<String> search, List<String> options) {

  public ResolvConf {
    servers = List.copyOf(servers);
    search = List.copyOf(search);
    options = List.copyOf(options);
  }

  public static ResolvConf ofHost() {
    return parse(read(Path.of("/etc/resolv.conf")));
  }

  /** Parses as libc does: the last search list wins, and options accumulate. */
  public static ResolvConf parse(String text) {
    List<String> servers = new ArrayList<>();
    List<String> search = List.of();
    List<String> options = new ArrayList<>();
    for (String line : text.lines().toList()) {
      List<String> words = List.of(line.replaceFirst("[#;].*", "").strip().split("\\s+"));
      List<String> values = words.subList(1, words.size());
      switch (words.getFirst()) {
        case "nameserver" -> values.stream().findFirst().ifPresent(servers::add);
        case "search", "domain" -> search = values;
        case "options" -> options.addAll(values);
        default -> {}
      }
    }
    return new ResolvConf(servers, search, options);
  }

  /** Takes each setting that is empty here from the other, as the engine does. */
  public ResolvConf orElse(ResolvConf other) {
    return new ResolvConf(
        servers.isEmpty() ? other.servers : servers,
        search.isEmpty() ? other.search : search,
        options.isEmpty() ? other.options : options);
  }

  /** Returns the file's text, or an empty string if it cannot be read. */
  static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException _) {
      return "";
    }
  }
}
