package dev.waggle.manager.adapter.raft;

import org.jgroups.Message;
import org.jgroups.protocols.TpHeader;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * Delivers appends, their answers and heartbeats on the thread that read them. They only enter a
 * queue or set a flag, and a handoff would add two wake-ups to each write. All other messages go to
 * the thread pool, because joins and merges wait for further messages.
 */
final class DirectDelivery extends MaxOneThreadPerSender {
  static boolean appliesTo(Message message) {
    return RaftProtocol.isReplication(message) || message.getHeader(SilenceDetector.ID) != null;
  }

  @Override
  public boolean process(Message message, boolean oob) {
    if (!appliesTo(message)) {
      return super.process(message, oob);
    }
    TpHeader header = message.getHeader(tp_id);
    tp.passMessageUp(message, header.clusterName(), true, message.getDest() == null, true);
    return true;
  }
}
