package dev.waggle.manager;

import java.security.Provider;
import java.security.Security;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Gives the unit tests the native ciphers that a node has: under C1 the JDK's are many times
 * slower. JUnit finds this class in {@code META-INF/services}. The Arquillian cluster keeps the
 * JDK's.
 */
public final class NativeCiphers implements LauncherSessionListener {
  private static final String PACKAGE = "com.amazon.corretto.crypto.provider.";
  private static final String NAME = "AmazonCorrettoCryptoProvider";

  /** Runs a test on the JDK's ciphers, as on an existing application server. */
  public static final class Without implements BeforeEachCallback, AfterEachCallback {
    @Override
    public void beforeEach(ExtensionContext context) {
      Security.removeProvider(NAME);
    }

    @Override
    public void afterEach(ExtensionContext context) {
      install();
    }
  }

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    System.setProperty(PACKAGE + "registerSecureRandom", "false");
    install();
  }

  private static void install() {
    try {
      Class<?> type = Class.forName(PACKAGE + NAME);
      Provider provider = (Provider) type.getField("INSTANCE").get(null);
      // The library is for x86-64 with glibc.
      if (type.getMethod("getLoadingError").invoke(provider) == null) {
        Security.insertProviderAt(provider, 1);
      }
    } catch (ClassNotFoundException _) {
      // The lanes of integration-tests have this class without the library.
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }
}
