package dev.waggle.it.servers;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/** The servers that are supported. The Maven profile of the same name downloads each. */
enum Product {
  PAYARA(Payara::new),
  WILDFLY(WildFly::new),
  WILDFLY_PREVIEW(WildFly::new),
  LIBERTY(Liberty::new);

  private final Function<Machine, AppServer> server;

  Product(Function<Machine, AppServer> server) {
    this.server = server;
  }

  /** Returns the servers whose distribution this build has downloaded. */
  static List<Product> downloaded() {
    return Stream.of(values()).filter(product -> product.zip().isPresent()).toList();
  }

  private Optional<Path> zip() {
    return Optional.ofNullable(System.getProperty("waggle.server." + this)).map(Path::of);
  }

  /** Unpacks the distribution on that machine; starts nothing. */
  AppServer installOn(Machine machine) {
    machine.run("unzip -q " + zip().orElseThrow());
    machine.put("waggle.ear", Machine.ROOT.resolve("ear/target/waggle.ear"));
    machine.run("mkdir shop && echo shop >shop/index.html && jar cf ROOT.war -C shop .");
    AppServer installed = server.apply(machine);
    installed.install();
    return installed;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
