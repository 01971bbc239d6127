package dev.waggle.agent.adapter.engine.docker.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.waggle.agent.adapter.engine.docker.move.VolumeEngine.LocalVolume;
import dev.waggle.agent.adapter.engine.host.OwnUser;
import dev.waggle.agent.os.Programs;
import dev.waggle.model.policy.LocalData;
import dev.waggle.protocol.data.DataReport.DataUser;
import dev.waggle.protocol.data.DataReport.UsedMount;
import dev.waggle.protocol.data.MoveStep;
import dev.waggle.protocol.data.MoveStep.Kind;
import dev.waggle.protocol.data.MoveStep.Result;
import dev.waggle.testing.SmallDisk;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real tar between two directories. Needs root and Python, but no engine. */
class MoveSessionIT implements VolumeEngine, MoveSession.Archives {
  private static final String ODD_FILES =
      """
      import os, socket, struct
      open('file', 'w').write('rows')
      os.chown('file', 3000000, 70)
      os.chmod('file', 0o4750)
      os.setxattr('file', 'user.a', b'1')
      os.link('file', 'hard')
      os.symlink('file', 'soft')
      os.symlink('/missing', 'absolute')
      os.mkfifo('fifo')
      socket.socket(socket.AF_UNIX).bind('socket')
      open(bytes([255, 10]) * 100, 'w')
      open('sparse', 'w').truncate(1 << 24)
      os.utime('sparse', (0, 1 << 32))
      entries = (1, 7, -1), (2, 5, 33), (4, 5, -1), (16, 5, -1), (32, 0, -1)
      acl = struct.pack('<I', 2) + b''.join(struct.pack('<HHi', *e) for e in entries)
      os.setxattr('.', 'system.posix_acl_default', acl)
      os.setxattr('sparse', 'system.posix_acl_access', acl)
      os.chown('.', 70, 70)
      """;
  private static final String LISTING =
      """
      import os
      for p in sorted({b'.', *os.listdir(b'.')} - {b'socket'}):
        s = os.lstat(p)
        print(p, s.st_mode, s.st_uid, s.st_gid, s.st_nlink, s.st_mtime_ns, s.st_blocks > 99,
          os.readlink(p) if os.path.islink(p) else [os.getxattr(p, k) for k in os.listxattr(p)])
      """;

  private final Deque<byte[]> inTransit = new ArrayDeque<>();
  private final List<DataUser> containers = new ArrayList<>();
  private final List<DataUser> stopped = new ArrayList<>();
  private final Map<String, Map<String, String>> createdWith = new HashMap<>();
  private final Path top;
  private final Stagings stagings;
  private final MoveSession session;
  private int notes;
  private MoveStep.Source source =
      new MoveStep.Source(0, "", "elsewhere", Map.of("a", "b"), false, Map.of());

  MoveSessionIT(@TempDir Path top) {
    this.top = top;
    stagings = new Stagings(top.resolve("node"));
    session = new MoveSession(this, stagings, this);
  }

  @BeforeEach
  void fill() {
    assumeTrue(OwnUser.isRoot() && Programs.find("python3").isPresent(), "needs root and Python");
    sh("mkdir -p from engine/volumes; echo rows >from/rows");
  }

  @Test
  void all_but_sockets_arrives_unchanged_below_missing_parents() throws IOException {
    python("from", ODD_FILES);
    assertThat(move("/from", "/new/parent/to")).isEmpty();
    assertThat(python("new/parent/to", LISTING)).isEqualTo(python("from", LISTING));
    assertThat(sh("stat -c %a new")).startsWith("700");
  }

  @Test
  void a_single_file_replaces_an_empty_directory_and_sets_a_file_aside() throws IOException {
    sh("mkdir to; echo newer >'./-a\\n *'");
    assertThat(move("/from/rows", "/to")).isEmpty();
    assertThat(Path.of(move("/-a\\n *", "/to").orElseThrow())).hasContent("rows");
    assertThat(top.resolve("to")).hasContent("newer");
  }

  @Test
  void links_to_the_data_stay_links() throws IOException {
    sh("mkdir disk; echo old >disk/rows; ln -s disk to; ln -s from link");
    assertThat(Path.of(move("/link", "/to").orElseThrow(), "rows")).hasContent("old");
    assertThat(sh("readlink to; cat disk/rows")).isEqualTo("disk\nrows\n");
  }

  @Test
  void a_volume_gets_its_labels_and_its_old_files_become_another_volume() throws IOException {
    assertThat(move("/from", "db")).isEmpty();
    assertThat(createdWith).containsEntry("db", source.labels());
    sh("echo newer >from/rows");
    String aside = move("/from", "db").orElseThrow();
    assertThat(sh("cd engine/volumes; cat db/_data/rows " + aside + "/_data/rows"))
        .isEqualTo("newer\nrows\n");
  }

  @Test
  void a_change_of_the_source_that_keeps_size_and_time_shows() throws IOException {
    Result copy = stage(session, "/to");
    sh("touch -r from/rows time; echo cows >from/rows; touch -r time from/rows");
    assertThat(session.run(step(Kind.DIGEST, "/from"))).isNotEqualTo(copy);
  }

  @Test
  void a_user_can_neither_steer_a_link_nor_swap_the_staging() throws IOException {
    sh(
        "mkdir anna; ln -s ../from anna/link; ln -s anna/link roots; ln -s from hers; ln -s hers/ slash; chown -h 70 anna hers");
    List.of("/anna/link", "/roots", "/hers", "/slash")
        .forEach(link -> assertRefused(Kind.MEASURE, link, "other users"));
    move("/from", "/anna/to");
    assertThat(sh("ls -A anna").lines()).containsExactly("link", "to");
  }

  @Test
  void installed_data_is_noted_as_the_data_of_this_node() throws IOException {
    move("/from", "/to");
    assertThat(notes).isEqualTo(1);
  }

  @Test
  void a_later_copy_fences_the_earlier_one() throws IOException {
    stage(session, "/to");
    stage(new MoveSession(this, stagings, this), "/to");
    assertRefused(Kind.INSTALL, "/to", "a later move");
  }

  @Test
  void staging_goes_with_its_call_or_after_a_crash() throws IOException {
    stage(session, "/to");
    stage(new MoveSession(this, stagings, this), "db");
    session.close();
    assertThat(sh("find -type d -name '.waggle-move-*'"))
        .startsWith("./engine/.waggle")
        .hasLineCount(1);
    new Stagings(top.resolve("node")).sweep();
    assertThat(sh("find -name '.waggle-move-*'")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"data/../../outside/x", "$PWD/outside/x", "data/absolute/x", "data/up/x"})
  void an_archive_writes_nothing_outside_its_staging(String entry) throws IOException {
    sh(
        "mkdir data outside; ln -s $PWD/outside data/absolute; ln -s ../../outside data/up; touch x; tar -cPf bad --transform s,^x$,%s, data x"
            .formatted(entry));
    inTransit.add(Files.readAllBytes(top.resolve("bad")));
    assertThatThrownBy(() -> session.run(step(Kind.RECEIVE, "/to"))).hasMessageContaining("tar: ");
    assertThat(top.resolve("outside")).isEmptyDirectory();
  }

  @Test
  void an_archive_that_is_a_link_is_not_installed() throws IOException {
    sh("ln -s $PWD/node data; tar -cf bad data");
    inTransit.add(Files.readAllBytes(top.resolve("bad")));
    session.run(step(Kind.RECEIVE, "/to"));
    assertRefused(Kind.INSTALL, "/to", "not compared");
    session.run(step(Kind.DIGEST, "/to"));
    assertRefused(Kind.INSTALL, "/to", "is a link");
  }

  @Test
  void writers_hold_up_the_source_and_all_users_the_target() throws IOException {
    stage(session, "/to");
    mount("monitor", "", top, false);
    mount("db.1", "task", top.resolve("from"), true);
    session.run(step(Kind.MEASURE, "/from"));
    assertRefused(Kind.SEND, "/from", "container db.1");
    mount("reader", "", top.resolve("to/inner"), false);
    assertRefused(Kind.CHECK, "/to", "container reader");
    assertRefused(Kind.INSTALL, "/to", "container reader");
    mount("compose", "", top, true);
    assertRefused(Kind.MEASURE, "/from", "container compose");
  }

  @Test
  void the_plan_refuses_what_the_target_cannot_take() throws IOException {
    sh("ln -s missing broken; ln -s node own; mkdir node");
    assertRefused(Kind.CHECK, "/broken/to", "broken link");
    assertRefused(Kind.CHECK, "/own", "this node");
    assertRefused(Kind.CHECK, "../db", "neither a volume nor a path");
    source = session.run(step(Kind.MEASURE, "/from")).source().orElseThrow();
    assertRefused(Kind.CHECK, "/from", "same storage");
    source = new MoveStep.Source(0, "", "network", Map.of(), false, Map.of());
    assertRefused(Kind.CHECK, "/from", "same storage");
    assertRefused(Kind.CHECK, "/node/raft", "this node");
    MoveStep noSource =
        new MoveStep(Kind.CHECK, top + "/from", Optional.of(top + "/from"), Optional.empty());
    assertThatThrownBy(() -> session.run(noSource)).hasMessageContaining("no such data");
    source =
        new MoveStep.Source(
            top.toFile().getUsableSpace() * 2 / 3, "", "", Map.of(), true, Map.of());
    assertRefused(Kind.CHECK, "db", "driver options");
    session.run(step(Kind.CHECK, "/one"));
    assertRefused(Kind.CHECK, "/one/inner", "overlaps");
    assertRefused(Kind.CHECK, "/two", "not enough disk space");
  }

  @Test
  void mounts_are_neither_crossed_nor_replaced_nor_filled() throws IOException {
    sh(
        "mkdir -p to/disk; mount -t tmpfs -o size=4m none to/disk; head -c 3900k /dev/urandom >from/large");
    try {
      assertRefused(Kind.MEASURE, "/to", "mounted inside");
      assertRefused(Kind.CHECK, "/to/disk", "mount point");
      session.run(step(Kind.SEND, "/from"));
      assertRefused(Kind.RECEIVE, "/to/disk/data", "must stay free");
      sh("mount -o remount,size=9m,nr_inodes=3 to/disk");
      session.run(step(Kind.SEND, "/from"));
      assertRefused(Kind.RECEIVE, "/to/disk/data", "No space left");
    } finally {
      sh("umount to/disk");
    }
  }

  @Test
  void a_full_disk_takes_the_mark_of_an_old_copy() throws IOException {
    try (SmallDisk disk = SmallDisk.mount(top.resolve("full"), 64)) {
      disk.fill();
      OldCopies marks = new OldCopies(disk.path());
      LocalData data = LocalData.volume("db");

      marks.mark(data);
      assertThat(marks.markOf(data)).isPresent();
      marks.unmark(data);
      assertThat(marks.markOf(data)).isEmpty();
    }
  }

  @Test
  void a_home_on_its_own_file_system_takes_data() throws IOException {
    sh("mkdir anna; mount -t tmpfs -o size=4m,uid=1000,mode=750 none anna");
    try {
      move("/from", "/anna/data");
      assertThat(top.resolve("anna/data/rows")).hasContent("rows");
    } finally {
      sh("umount anna");
    }
  }

  @Test
  void missing_parents_are_as_on_the_source_or_private() throws IOException {
    sh("mkdir -p anna/shop/data; chown -R 1000:70 anna; chmod 750 anna");
    source = session.run(step(Kind.MEASURE, "/anna/shop/data")).source().orElseThrow();
    sh("rm -r anna");
    move("/from", "/anna/other/data");
    assertThat(sh("stat -c %u:%g:%a anna anna/other")).isEqualTo("1000:70:750\n0:0:700\n");
  }

  @Test
  void a_removal_takes_the_data_and_its_mark_and_follows_no_link() throws IOException {
    sh("mkdir -p old/inner; ln -s ../from old/link; ln -s from alias");
    session.run(step(Kind.MARK, "/old"));
    assertRefused(Kind.REMOVE, "/old", "try again");
    assertRefused(Kind.CHECK_REMOVAL, "/alias", "is a link");
    assertRefused(Kind.CHECK_REMOVAL, "/engine", "holds files of");
    assertRefused(Kind.CHECK_REMOVAL, "../from", "neither a volume nor a path");
    session.run(step(Kind.CHECK_REMOVAL, "/old"));
    session.run(step(Kind.REMOVE, "/old"));
    assertThat(sh("ls . from engine/waggle-old-copies"))
        .doesNotContain("old\n", "old.", "path.")
        .contains("rows");
  }

  @Test
  void a_move_or_a_container_after_the_check_stops_the_removal() throws IOException {
    MoveSession remover = new MoveSession(this, stagings, this);
    remover.run(step(Kind.CHECK_REMOVAL, "/to"));
    move("/from", "/to");
    assertThatThrownBy(() -> remover.run(step(Kind.REMOVE, "/to"))).hasMessageContaining("a move");
    session.run(step(Kind.CHECK_REMOVAL, "/to"));
    mount("db.1", "task", top.resolve("to"), false);
    assertRefused(Kind.REMOVE, "/to", "container db.1");
    assertThat(top.resolve("to/rows")).exists();
  }

  @Test
  void only_ended_tasks_go_with_a_volume() throws IOException {
    move("/from", "db");
    List<UsedMount> mounts = List.of(new UsedMount("db", "/data", true, false));
    stopped.add(new DataUser("db.1", false, "task", "", "", mounts));
    stopped.add(new DataUser("mine", false, "", "", "", mounts));
    assertRefused(Kind.CHECK_REMOVAL, "db", "container mine");
    assertRefused(Kind.REMOVE, "db", "container mine");
    stopped.remove(1);
    session.run(step(Kind.REMOVE, "db"));
    assertThat(stopped).isEmpty();
    assertThat(createdWith).isEmpty();
  }

  @Test
  void a_full_disk_can_be_emptied_but_no_mount_is() throws IOException {
    sh("mkdir -p to/disk; mount -t tmpfs -o size=1m,nr_inodes=3 none to/disk");
    try {
      sh("mkdir to/disk/old; head -c 1m /dev/zero >to/disk/old/rows");
      assertRefused(Kind.CHECK_REMOVAL, "/to", "mounted inside");
      assertRefused(Kind.CHECK_REMOVAL, "/to/disk", "mount point");
      session.run(step(Kind.REMOVE, "/to/disk/old"));
      assertThat(top.resolve("to/disk")).isEmptyDirectory();
    } finally {
      sh("umount to/disk");
    }
  }

  @Test
  void a_reused_copy_can_move_again() throws IOException {
    session.run(step(Kind.MARK, "/from"));
    assertRefused(Kind.MEASURE, "/from", "waggle volume reuse");
    session.run(step(Kind.UNMARK, "/from"));
    session.run(step(Kind.MEASURE, "/from"));
  }

  private Result stage(MoveSession target, String to) throws IOException {
    return stage(target, "/from", to);
  }

  private Result stage(MoveSession target, String from, String to) throws IOException {
    session.run(step(Kind.SEND, from));
    target.run(step(Kind.RECEIVE, to));
    return target.run(step(Kind.DIGEST, to));
  }

  private Optional<String> move(String from, String to) throws IOException {
    assertThat(stage(session, from, to)).isEqualTo(session.run(step(Kind.DIGEST, from)));
    return session.run(step(Kind.INSTALL, to)).setAside();
  }

  private void assertRefused(Kind kind, String name, String reason) {
    assertThatThrownBy(() -> session.run(step(kind, name))).hasMessageContaining(reason);
  }

  /** A name with a slash in front is a path below the test's directory. */
  private MoveStep step(Kind kind, String name) {
    Optional<String> path = Optional.of(top + name).filter(_ -> name.startsWith("/"));
    return new MoveStep(kind, path.orElse(name), path, Optional.of(source));
  }

  private void mount(String container, String task, Path path, boolean writable) {
    containers.add(
        new DataUser(
            container,
            true,
            task,
            "",
            "",
            List.of(new UsedMount(path.toString(), "/data", writable, false))));
  }

  private String sh(String script) {
    return Programs.run("sh -e", "cd " + top + "; " + script).orThrow();
  }

  private String python(String directory, String script) {
    return sh("cd " + directory + "; python3 <<'END'\n" + script + "END");
  }

  @Override
  public void send(InputStream archive) throws IOException {
    inTransit.add(archive.readAllBytes());
  }

  @Override
  public Optional<byte[]> receive() {
    return Optional.ofNullable(inTransit.poll());
  }

  @Override
  public Path dataRoot() {
    return top.resolve("engine");
  }

  @Override
  public void noteData() {
    notes++;
  }

  @Override
  public boolean lacks(Path path) {
    return false;
  }

  @Override
  public Optional<LocalVolume> volume(String name) {
    return Optional.ofNullable(createdWith.get(name))
        .map(labels ->
            new LocalVolume(
                Optional.of(dataRoot() + "/volumes/" + name + "/_data"), false, labels, false));
  }

  @Override
  public void createVolume(String name, Map<String, String> labels, Map<String, String> options) {
    sh("mkdir -p engine/volumes/" + name + "/_data");
    createdWith.put(name, labels);
  }

  @Override
  public List<DataUser> runningContainers(Predicate<DataUser> matters) {
    return containers.stream().filter(matters).toList();
  }

  @Override
  public List<DataUser> containersWith(String volume) {
    return stopped;
  }

  @Override
  public void removeVolume(String name, List<String> ended) {
    stopped.removeIf(user -> ended.contains(user.name()));
    createdWith.remove(name);
  }

  @Override
  public Optional<OldCopies> oldCopies() {
    return Optional.of(new OldCopies(dataRoot()));
  }
}
