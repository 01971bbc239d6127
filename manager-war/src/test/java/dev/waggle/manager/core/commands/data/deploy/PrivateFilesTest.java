package dev.waggle.manager.core.commands.data.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.waggle.manager.core.commands.stack.Shop;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.DirectoryArchive;
import dev.waggle.model.stack.DirectoryArchive.Entry;
import dev.waggle.model.stack.DirectoryArchive.Kind;
import dev.waggle.model.stack.StackPlan;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivateFilesTest extends MovedProject {
  private static final String MOUNTS = "volumes: ['./tls.key:/tls.key:ro', './conf:/c:ro']";
  private static final String WEB = "web: {image: w, user: '33:33', " + MOUNTS + "}";
  private static final String ANYBODY = "web: {image: w, " + MOUNTS + "}";
  private static final String[] CLOSED = {"/tls.key 33 400", "/c 0 40555", "/c/ssl/key 33 400"};

  /** A checkout with or without the modes, and with this key in its directory. */
  private void checkout(boolean hasModes, Optional<String> key) {
    shop.files.put("tls.key", "key");
    var archive = new DirectoryArchive("conf", new TreeMap<>());
    archive.entries().put("page", new Entry(Kind.FILE, Shop.bytes("open")));
    key.ifPresent(text -> {
      archive.entries().put("ssl", Entry.empty(Kind.DIRECTORY));
      archive.entries().put("ssl/key", new Entry(Kind.FILE, Shop.bytes(text)));
    });
    directories.put(
        "conf",
        ClientDirectory.UNREAD
            .withArchive(Optional.of(archive.pack()))
            .withPrivateFiles(hasModes ? List.of("ssl") : List.of()));
    directories.put(
        "tls.key", ClientDirectory.ofFile(3).withPrivateFiles(hasModes ? List.of(".") : List.of()));
  }

  private List<String> files(String service) {
    return world
        .stored("shop_" + service)
        .spec()
        .taskTemplateOrEmpty()
        .containerOrEmpty()
        .configsOrEmpty()
        .stream()
        .map(used -> used.file().orElseThrow())
        .map(file ->
            "%s %s %o"
                .formatted(
                    file.name().orElseThrow(), file.uid().orElseThrow(), file.mode().orElseThrow()))
        .toList();
  }

  @Test
  void each_service_gets_them_for_its_own_user() {
    strict = true;
    checkout(true, Optional.of("key"));
    deploy(WEB, "proxy: {image: p, user: root, " + MOUNTS + "}");
    assertThat(files("web")).containsExactlyInAnyOrder(CLOSED);
    assertThat(files("proxy")).contains("/tls.key 0 400", "/c/ssl/key 0 400");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "user: www-data, "})
  void an_unknown_reader_is_refused(String user) {
    checkout(true, Optional.of("key"));
    assertThatThrownBy(() -> deploy("web: {image: w, " + user + MOUNTS + "}"))
        .hasMessageContainingAll("services.web", "tls.key", "conf/ssl/key", "secrets");
  }

  @Test
  void a_checkout_without_the_modes_or_the_file_and_the_console_change_nothing() {
    checkout(true, Optional.of("key"));
    deploy(WEB);
    checkout(false, Optional.of("key"));
    assertThat(deploy(WEB).changes()).isEmpty();
    checkout(false, Optional.empty());
    assertThat(deploy(WEB).changes()).isEmpty();
    directories.clear();
    assertThat(deploy(WEB).changes()).isEmpty();
    deploy(WEB.replace("image: w", "image: w2"));
    assertThat(files("web")).containsExactlyInAnyOrder(CLOSED);
    assertThatThrownBy(() -> deploy(ANYBODY)).hasMessageContaining("reader is not known");
  }

  @Test
  void a_file_that_was_deployed_empty_can_be_removed() {
    checkout(true, Optional.of("key"));
    deploy(WEB);
    checkout(true, Optional.of(""));
    deploy(WEB);
    checkout(true, Optional.empty());
    assertThat(deploy(WEB).changes().toString()).contains("conf/ssl/key, action=REMOVE");
    assertThat(files("web")).hasSize(2);
  }

  @Test
  void an_open_file_closes_when_its_service_next_changes() {
    strict = true;
    String other = ANYBODY.replace("web", "other");
    checkout(false, Optional.of("key"));
    deploy(WEB, other);
    checkout(true, Optional.of("key"));
    StackPlan unchanged = deploy(WEB, other);
    assertThat(unchanged.changes()).isEmpty();
    assertThat(unchanged.notes().toString()).contains("can still read the private");

    String next = WEB.replace("image: w", "image: w2");
    deploy(next, other);
    assertThat(files("web")).containsExactlyInAnyOrder(CLOSED);
    assertThat(files("other")).containsExactlyInAnyOrder("/tls.key 0 444", "/c 0 40555");
    assertThat(deploy(next, other).changes()).isEmpty();
  }

  @Test
  void new_content_is_a_change_of_the_service() {
    checkout(false, Optional.of("key"));
    deploy(WEB);
    checkout(true, Optional.of("rotated"));
    deploy(WEB);
    assertThat(files("web")).containsExactlyInAnyOrder(CLOSED);
  }

  @Test
  void what_another_mount_hides_needs_no_reader() {
    checkout(true, Optional.of("key"));
    deploy("web: {image: w, volumes: ['./conf:/c:ro', 'data:/c/ssl']}");
    assertThat(files("web")).containsExactly("/c 0 40555");
  }
}
