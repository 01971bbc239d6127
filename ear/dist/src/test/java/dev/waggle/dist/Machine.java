package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * A fresh Debian with an engine, booted by its own systemd in namespaces of its own. It has no
 * route to anywhere, so the package's dependencies wait in apt's cache.
 */
final class Machine implements AutoCloseable {
  private final Path tree;
  private final Process nspawn;
  private final ProcessHandle init;

  Machine(String suite, Path deb) throws IOException {
    Path fresh = Path.of("target/debian", suite + "-" + Shell.ARCH).toAbsolutePath();
    if (!Files.exists(fresh)) {
      bootstrap(suite, deb, fresh);
    }
    tree = fresh.resolveSibling("running");
    HERE.run("rm -rf --one-file-system '%1$s'; cp -a '%2$s' '%1$s'", tree, fresh);
    upload(deb, "waggle.deb");
    nspawn =
        HERE.start(
            fresh.resolveSibling("console.log"),
            """
            [ -d /run/systemd/system ] || alone=--keep-unit
            SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 SYSTEMD_SECCOMP=0 exec systemd-nspawn -b -D '%s' -M shop \
              --register=no $alone --private-network --capability=all --link-journal=no --console=read-only
            """
                .formatted(tree));
    init =
        await("systemd").atMost(Duration.ofMinutes(2)).until(this::init, Optional::isPresent).get();
  }

  private static void bootstrap(String suite, Path deb, Path to) {
    HERE.run(
        """
        rm -rf --one-file-system '%1$s.new'; mkdir -p '%1$s.new'
        mmdebstrap --variant=apt --skip=cleanup/apt --dpkgopt=force-unsafe-io \
          --include=systemd-sysv,dbus,docker.io,busybox-static,iproute2,man-db,procps%4$s \
          --customize-hook="upload '%3$s' /srv/waggle.deb" \
          --customize-hook='chroot "$1" apt-get install -qq -y --download-only /srv/waggle.deb' %2$s '%1$s.new'
        mv '%1$s.new' '%1$s'
        """,
        to, suite, deb, suite.equals("bookworm") ? "" : ",docker-cli");
  }

  private Optional<ProcessHandle> init() {
    return nspawn
        .children()
        .filter(child -> child.info().command().orElse("").endsWith("/systemd"))
        .findFirst();
  }

  /** Into {@code /srv}. */
  void upload(Path file, String name) {
    HERE.run("cp '%s' '%s/srv/%s'", file, tree, name);
  }

  /** Root's terminal, once the machine is up. */
  Shell root() {
    Shell root =
        HERE.then("nsenter", "-a", "-t", Long.toString(init.pid()), "env", "-i", "HOME=/root")
            .then("PATH=/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive");
    root.until("systemctl is-active docker | grep -x active", "active");
    return root;
  }

  /** The machine's engine, from outside. */
  String engine() {
    return "unix:///proc/" + init.pid() + "/root/run/docker.sock";
  }

  @Override
  public void close() {
    init.destroyForcibly();
    nspawn.onExit().join();
    HERE.run("rm -rf --one-file-system '%s'", tree);
  }
}
