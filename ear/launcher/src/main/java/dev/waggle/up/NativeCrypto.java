package dev.waggle.up;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Provider;
import java.security.Security;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Installs native ciphers and signatures (AWS-LC) for the JDK's TLS. Nodes run with the C1 JIT
 * only, which does not use the CPU's AES and SHA instructions. Without those, a leader is too slow
 * to send a large swarm its network tables, or to reconnect all agents after an election.
 */
public final class NativeCrypto {
  private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";

  private static final String GROUPS = "jdk.tls.namedGroups";

  /** The JDK's TLS groups, reordered: its first choice, X25519, would not run natively. */
  private static final String NATIVE_FIRST =
      "secp256r1,secp384r1,secp521r1,x25519,x448,ffdhe2048,ffdhe3072,ffdhe4096,ffdhe6144,ffdhe8192";

  /** A newer Java may have better groups, which {@link #NATIVE_FIRST} would disable. */
  private static final int LAST_KNOWN_JAVA = 25;

  private NativeCrypto() {}

  /**
   * Installs the library as the JVM's first security provider.
   *
   * @param lib the directory with a subdirectory for each architecture
   * @return why the library could not be installed; empty on success
   */
  public static Optional<String> install(Path lib) {
    // Keep the kernel's random generator, because it reseeds when a virtual machine is cloned.
    System.setProperty(PACKAGE + "registerSecureRandom", "false");
    try (Stream<Path> jars = Files.list(lib.resolve(System.getProperty("os.arch")))) {
      List<URL> path = new ArrayList<>();
      for (Path jar : jars.toList()) {
        path.add(jar.toUri().toURL());
      }
      // Not on the class path, because the CDS archive cannot hold classes of a signed jar.
      ClassLoader loader =
          new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
      Class<?> type = loader.loadClass(PACKAGE + "AmazonCorrettoCryptoProvider");
      Provider provider = (Provider) type.getField("INSTANCE").get(null);
      Object failure = type.getMethod("getLoadingError").invoke(provider);
      if (failure != null) {
        return Optional.of(failure.toString());
      }
      Security.insertProviderAt(provider, 1);
      if (System.getProperty(GROUPS) == null && Runtime.version().feature() <= LAST_KNOWN_JAVA) {
        System.setProperty(GROUPS, NATIVE_FIRST);
      }
      return Optional.empty();
    } catch (IOException | ReflectiveOperationException | LinkageError | SecurityException e) {
      return Optional.of(e.toString());
    }
  }

  /** Installs the library while the server starts, which needs no TLS for some seconds. */
  static void installInBackground(Path lib) {
    Thread thread =
        new Thread(
            () ->
                install(lib)
                    .ifPresent(why -> Console.print("TLS runs without its native library: " + why)),
            "waggle-crypto");
    thread.setDaemon(true);
    thread.start();
  }
}
