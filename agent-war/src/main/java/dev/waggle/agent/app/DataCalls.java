package dev.waggle.agent.app;

import dev.waggle.agent.adapter.engine.EngineFailure;
import dev.waggle.agent.adapter.engine.host.DiskReads;
import dev.waggle.agent.adapter.managerlink.IdleConnections;
import dev.waggle.json.EngineJson;
import dev.waggle.model.id.NodeId;
import dev.waggle.protocol.data.DataFrame;
import dev.waggle.protocol.data.DataQuery;
import dev.waggle.protocol.data.DataReport;
import java.io.DataInputStream;
import java.io.IOException;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.net.ProtocolException;
import java.net.Socket;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Answers a manager's queries about local data with a full report or an error. Thread-safe. */
final class DataCalls implements IdleConnections.Callee {
  private static final Logger LOG = System.getLogger(DataCalls.class.getName());
  private static final int TIMEOUT_MILLIS = 5_000;

  /** Limits the threads that a hung engine can block. */
  private static final int MAX_AT_ONCE = 4;

  private final Semaphore permits = new Semaphore(MAX_AT_ONCE, true);
  private final Function<DataQuery, DataReport> disks;

  DataCalls(Function<DataQuery, DataReport> disks) {
    this.disks = disks;
  }

  @Override
  public void answer(NodeId self, Socket call) throws IOException {
    call.setSoTimeout(TIMEOUT_MILLIS);
    DataInputStream in = new DataInputStream(call.getInputStream());
    int length = in.readInt();
    if (length < 0 || length > DataFrame.MAX_BYTES) {
      throw new ProtocolException("a query of " + length + " bytes");
    }
    DataQuery query = EngineJson.log().fromJson(in.readNBytes(length), DataQuery.class);
    try {
      if (permits.tryAcquire(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
        byte[] frame;
        try {
          frame = frameFor(query);
        } finally {
          permits.release();
        }
        call.getOutputStream().write(frame);
        in.read(); // the manager closes first, when it has read all
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  byte[] frameFor(DataQuery query) {
    try {
      byte[] json = EngineJson.log().toJsonBytes(disks.apply(query));
      return json.length > DataFrame.MAX_BYTES
          ? DataFrame.of(DataFrame.TOO_LARGE, new byte[0])
          : DataFrame.of(DataFrame.REPORT, json);
    } catch (EngineFailure e) {
      LOG.log(Level.DEBUG, "cannot list the data of this node: {0}", e.text());
      return DataFrame.of(
          DiskReads.isHung(e) ? DataFrame.NO_DISK : DataFrame.NO_ENGINE, new byte[0]);
    }
  }
}
