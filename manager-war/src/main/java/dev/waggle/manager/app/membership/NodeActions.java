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
    if (action instanceof Mark mark) {
      steps.done(mark.step());
    } else {
      changeMembership(action);
    }
  }

  private void changeMembership(NodeAction action) {
    if (action instanceof SaveJoin save) {
      dataDirectory.save(save.join());
    } else if (action instanceof Install install) {
      dataDirectory.install(install.identity(), install.credentials(), install.lock());
    } else if (action instanceof Save save) {
      dataDirectory.save(save.identity());
    } else if (action instanceof SaveRenewed save) {
      dataDirectory.replace(save.identity(), save.credentials());
      runtime.switchCertificate(save.credentials());
    } else if (action instanceof SaveRole save) {
      dataDirectory.replaceAndDropLog(save.identity(), save.credentials(), save.lock());
    } else if (action instanceof Wipe) {
      dataDirectory.wipe();
    } else if (action instanceof OpenKeys open) {
      runtime.lock().unlock(open.key());
    } else if (action instanceof FollowAutolock) {
      runtime.lock().syncSetting();
    } else {
      changeLog(action);
    }
  }

  private void changeLog(NodeAction action) {
    if (action instanceof WriteLog write) {
      logs.createLog(write.raftId(), write.state());
    } else if (action instanceof SetLogAside) {
      setLogAside();
    } else if (action instanceof CopyLog copyLog) {
      backup.save(copyLog.identity());
    } else if (action instanceof PutLogBack) {
      backup.restore().ifPresent(dataDirectory::save);
      backup.drop();
    } else if (action instanceof DropLogCopy) {
      backup.drop();
    } else if (action instanceof StartLog start) {
      startLog(start);
    } else if (action instanceof ConnectManagers connect) {
      logs.connect(connect.voters());
    } else if (action instanceof StopLog) {
      runtime.closeLog();
    } else {
      changePorts(action);
    }
  }

  private void changePorts(NodeAction action) {
    if (action instanceof GreetAsJoining greet) {
      joins.openListeners(greet.join());
    } else if (action instanceof GreetAsLocked greet) {
      runtime.lock().announceLocked(greet.identity());
    } else if (action instanceof OpenClusterPort open) {
      runtime.openClusterPort(open.identity());
    } else if (action instanceof Close close) {
      joins.close();
      runtime.close(close.staysManager());
    } else {
      throw new AssertionError("unreachable: " + action);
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
