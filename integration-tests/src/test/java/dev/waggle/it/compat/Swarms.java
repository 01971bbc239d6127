package dev.waggle.it.compat;

import java.nio.file.Path;
import java.util.Objects;

/** A pair of swarms to compare, Docker's and Waggle's, and factories for other test swarms. */
public final class Swarms {
  /** Each suite has its own hosts and networks, because the suites run at the same time. */
  public static final Swarms OF_ARTICLE = new Swarms("dckr", "10.59.0", "wggl", "10.58.0");

  public static final Swarms OF_SCRIPTS = new Swarms("dcks", "10.53.0", "wggs", "10.52.0");
  public static final Swarms OF_RECORDINGS = new Swarms("dckg", "10.47.0", "wggg", "10.46.0");

  private static final Path ROOT = Path.of(property("waggle.root")).normalize();
  private static final WaggleBuild PRESENT =
      new WaggleBuild(ROOT.resolve("bin/waggle"), Path.of(property("waggle.node.dir")).normalize());
  private static final Path TEMP = Path.of(property("java.io.tmpdir"));
  private static final Path TOOL = ROOT.resolve("integration-tests/tools/hosts");

  private final String docker;
  private final String dockerNetwork;
  private final String waggle;
  private final String waggleNetwork;

  private Swarms(String docker, String dockerNetwork, String waggle, String waggleNetwork) {
    this.docker = docker;
    this.dockerNetwork = dockerNetwork;
    this.waggle = waggle;
    this.waggleNetwork = waggleNetwork;
  }

  public Swarm ofDocker() {
    return new Swarm.OfDocker(hosts(docker, dockerNetwork));
  }

  public Swarm ofWaggle() {
    return ofWaggle(hosts(waggle, waggleNetwork));
  }

  /** Returns the Waggle swarm on hosts with this engine. */
  public Swarm ofWaggle(Path dockerd) {
    return ofWaggle(hosts(waggle, waggleNetwork).with(dockerd));
  }

  /** Returns a swarm of the current build on these machines. */
  public static WaggleSwarm ofWaggle(Hosts hosts) {
    return new WaggleSwarm(hosts, present());
  }

  public static WaggleBuild present() {
    return PRESENT;
  }

  /** The released version whose sources {@code make upgrade} has built. */
  public static WaggleBuild released() {
    Path root = Path.of(property("waggle.released"));
    return new WaggleBuild(root.resolve("bin/waggle"), root.resolve("ear/target/node"));
  }

  /** Returns machines with this name prefix and network, and an engine each. */
  public static Hosts hosts(String prefix, String network) {
    return new Hosts(TOOL, prefix, network, TEMP.resolve(prefix));
  }

  /** Like {@link #hosts}, without engines. */
  public static Hosts bareHosts(String prefix, String network) {
    return Hosts.bare(TOOL, prefix, network, TEMP.resolve(prefix));
  }

  private static String property(String name) {
    return Objects.requireNonNull(System.getProperty(name), name);
  }
}
