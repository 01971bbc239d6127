package dev.waggle.manager.adapter.raft;

import org.jgroups.Message;
import org.jgroups.protocols.TpHeader;
import org.jgroups.util.MaxOneThreadPerSender;

/**
 * Passes appends, their answers and signs of life up on the thread that has read them: they only go
 * into a queue or set a bit, and each further thread costs a write its wake-up twice. All else goes
 * to the thread pool, because joins and merges wait for other messages.
 */
final class DirectDelivery extends MaxOneThreadPerSender {
  static boolean takes(Message message) {
    return RaftProtocol.carries(message) || message.getHeader(SilenceDetector.ID) != null;
  }

  @Override
  public boolean process(Message message, boolean oob) {
    if (!takes(message)) {
      return super.process(message, oob);
    }
    TpHeader header = message.getHeader(tp_id);
    tp.passMessageUp(message, header.clusterName(), true, message.getDest() == null, true);
    return true;
  }
}
