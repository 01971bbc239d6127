package dev.waggle.manager.adapter.raft.defects;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.View;
import org.jgroups.protocols.raft.ELECTION;
import org.jgroups.protocols.raft.FileBasedLog;
import org.jgroups.protocols.raft.Log;
import org.jgroups.protocols.raft.RAFT;
import org.jgroups.protocols.raft.election.BaseElection;
import org.jgroups.stack.Protocol;
import org.jgroups.util.ExtendedUUID;

/**
 * The library's {@code RAFT}, {@code ELECTION} and {@code FileBasedLog}, with default settings but
 * for the timeouts. The subclasses here decide nothing: they hand the library's two loops to the
 * test's thread.
 */
final class Member {
  final String id;
  Supplier<Log> newLog = FileBasedLog::new;

  private final Network network;
  private Raft raft;
  private Election election;
  private ListMachine machine;
  private int starts;
  private boolean up;
  private boolean paused;

  Member(String id, Network network) {
    this.id = id;
    this.network = network;
  }

  /** Starts a process on what {@code directory} holds. As in JGroups, it has a new address. */
  void start(Path directory, List<String> voters) throws Exception {
    Log log = newLog.get();
    log.init(directory.resolve(id).toString(), Map.of());
    machine = new ListMachine();
    raft = new Raft();
    raft.raftId(id).members(voters).resendInterval(0).stateMachine(machine).log(log);
    election = new Election();
    election.voteTimeout(1);
    stack(new ExtendedUUID(id.charAt(0), ++starts).put(RAFT.raft_id_key, id.getBytes(UTF_8)));
    raft.init();
    election.init();
    raft.start();
    up = true;
  }

  private void stack(Address address) {
    Protocol ends = new Ends();
    election.setId((short) 520).setAddress(address).setDownProtocol(ends).setUpProtocol(raft);
    raft.setId((short) 521).setAddress(address).setDownProtocol(election).setUpProtocol(ends);
  }

  /** Ends the process. Its files keep all that it wrote, and its messages in flight are lost. */
  void crash() {
    up = false;
    network.dropLinesOf(this);
    election.stop();
    raft.stop();
  }

  /** Stops the thread of {@code RAFT}. Requests and messages collect in its queue. */
  void pause() {
    paused = true;
  }

  void resume() {
    paused = false;
    network.run();
  }

  CompletableFuture<byte[]> write(String command) {
    byte[] bytes = command.getBytes(UTF_8);
    return afterRun(raft.setAsync(bytes, 0, bytes.length, null));
  }

  CompletableFuture<String> read() throws Exception {
    byte[] bytes = ListMachine.READ.getBytes(UTF_8);
    return afterRun(raft.getAsync(bytes, 0, bytes.length, null))
        .thenApply(list -> new String(list, UTF_8));
  }

  CompletableFuture<byte[]> addServer(String voter) throws Exception {
    return afterRun(raft.addServer(voter));
  }

  CompletableFuture<byte[]> removeServer(String voter) throws Exception {
    return afterRun(raft.removeServer(voter));
  }

  CompletableFuture<Void> snapshot() {
    return afterRun(raft.snapshotAsync());
  }

  private <T> CompletableFuture<T> afterRun(CompletableFuture<T> result) {
    network.run();
    return result;
  }

  /** Lets {@code resend_interval} pass with an empty queue. */
  void idle() {
    raft.loop.turn();
    network.run();
  }

  /** Runs one round of the voting thread, which the library must have started. */
  void collectVotes() {
    collectVotes(() -> {});
  }

  /** Runs one voting round, and {@code meanwhile} before the round's timeout ends. */
  void collectVotes(Runnable meanwhile) {
    election.meanwhile = meanwhile;
    election.loop.turn();
    network.run();
  }

  boolean collectsVotes() {
    return election.isVotingThreadRunning();
  }

  boolean isUp() {
    return up;
  }

  boolean leads() {
    return up && raft.isLeader();
  }

  Address address() {
    return raft.getAddress();
  }

  RAFT raft() {
    return raft;
  }

  ListMachine machine() {
    return machine;
  }

  List<String> applied() {
    return machine.applied;
  }

  /** The term of each entry of a log that was never compacted. */
  List<Long> termsInLog() {
    return LongStream.rangeClosed(1, raft.lastAppended())
        .mapToObj(index -> raft.log().get(index).term())
        .toList();
  }

  void receive(Message message) {
    election.up(message);
  }

  void receive(View view) {
    election.up(new Event(Event.VIEW_CHANGE, view));
  }

  /** Lets {@code RAFT} process its queue, and says whether there was anything in it. */
  boolean work() {
    if (!up || paused || raft.processingQueueSize() == 0) {
      return false;
    }
    raft.loop.turn();
    return true;
  }

  private static final class Raft extends RAFT {
    final ManualRunner loop = new ManualRunner(this::processQueue);

    @Override
    public void init() throws Exception {
      super.init();
      runner = loop;
    }
  }

  private final class Election extends ELECTION {
    final ManualRunner loop = new ManualRunner(this::runVotingProcess);
    Runnable meanwhile = () -> {};

    @Override
    public void init() throws Exception {
      super.init();
      Field thread = BaseElection.class.getDeclaredField("voting_thread");
      thread.setAccessible(true);
      thread.set(this, loop);
    }

    /** The library waits for votes next, so this is where the other threads would run. */
    @Override
    protected void sendVoteRequest(long term) {
      super.sendVoteRequest(term);
      network.run();
      meanwhile.run();
    }
  }

  /** The transport below the two protocols, and the application above them. */
  private final class Ends extends Protocol {
    @Override
    public Object down(Message message) {
      network.send(Member.this, message);
      return null;
    }

    @Override
    public Object up(Event event) {
      return null;
    }
  }
}
