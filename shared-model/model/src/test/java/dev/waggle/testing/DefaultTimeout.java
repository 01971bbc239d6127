package dev.waggle.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * The timeout of every wait that names none, in all modules. Awaitility's own ten seconds are too
 * few on a busy machine. JUnit finds this class in {@code META-INF/services}.
 */
public final class DefaultTimeout implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Awaitility.setDefaultTimeout(Duration.ofMinutes(1));
  }
}
