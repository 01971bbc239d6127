package dev.waggle.manager.app.membership;

import dev.waggle.manager.adapter.node.DataDirectory;
import dev.waggle.manager.adapter.node.LogBackup;
import dev.waggle.manager.core.membership.lifecycle.NodeAction;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Close;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.ConnectManagers;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.CopyLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.DropLogCopy;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.FollowAutolock;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsJoining;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.GreetAsLocked;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Install;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.LogStart;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Mark;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenClusterPort;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.OpenKeys;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.PutLogBack;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Save;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveJoin;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRenewed;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SaveRole;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.SetLogAside;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StartLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.StopLog;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.Wipe;
import dev.waggle.manager.core.membership.lifecycle.NodeAction.WriteLog;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.file.Path;
import java.time.Instant;

/** Performs the lifecycle's actions, on one thread. */
final class NodeActions {
  private static final Logger LOG = System.getLogger(NodeActions.class.getName());

  private final NodeRuntime runtime;
  private final DataDirectory dataDirectory;
  private final ManagerStart logs;
  private final JoinRequests joins;
  private final Steps steps;
  private final LogBackup backup;

  NodeActions(NodeRuntime runtime, ManagerStart logs, JoinRequests joins, Steps steps) {
    this.runtime = runtime;
    this.dataDirectory = runtime.dataDirectory();
    this.logs = logs;
    this.joins = joins;
    this.steps = steps;
    this.backup = new LogBackup(dataDirectory.raftDirectory());
  }

  void perform(NodeAction action) {
    switch (action) {
      case Mark mark -> steps.done(mark.step());
      case SaveJoin save -> dataDirectory.save(save.join());
      case Install install ->
          dataDirectory.install(install.identity(), install.credentials(), install.lock());
      case Save save -> dataDirectory.save(save.identity());
      case SaveRenewed save -> {
        dataDirectory.replace(save.identity(), save.credentials());
        runtime.switchCertificate(save.credentials());
      }
      case SaveRole save ->
          dataDirectory.replaceAndDropLog(save.identity(), save.credentials(), save.lock());
      case Wipe _ -> dataDirectory.wipe();
      case OpenKeys open -> runtime.lock().unlock(open.key());
      case FollowAutolock _ -> runtime.lock().syncSetting();
      case WriteLog write -> logs.createLog(write.raftId(), write.state());
      case SetLogAside _ -> setLogAside();
      case CopyLog copyLog -> backup.save(copyLog.identity());
      case PutLogBack _ -> {
        backup.restore().ifPresent(dataDirectory::save);
        backup.drop();
      }
      case DropLogCopy _ -> backup.drop();
      case StartLog start -> startLog(start);
      case ConnectManagers connect -> logs.connect(connect.voters());
      case StopLog _ -> runtime.closeLog();
      case GreetAsJoining greet -> joins.openListeners(greet.join());
      case GreetAsLocked greet -> runtime.lock().announceLocked(greet.identity());
      case OpenClusterPort open -> runtime.openClusterPort(open.identity());
      case Close close -> {
        joins.close();
        runtime.close(close.staysManager());
      }
    }
  }

  private void startLog(StartLog start) {
    if (start.how() == LogStart.FORCED && backup.isRestoring()) { // the log may be incomplete
      throw new IllegalStateException(
          "this node stopped while it was undoing a failed --force-new-cluster: try again");
    }
    logs.start(start.identity(), start.how());
  }

  private void setLogAside() {
    String movedTo =
        dataDirectory
            .setRaftAside(Instant.now())
            .map(Path::toString)
            .orElse("(nothing was left to move)");
    LOG.log(
        Level.WARNING,
        "moved the Raft log to " + movedTo + "; requesting a copy from the other managers");
  }
}
