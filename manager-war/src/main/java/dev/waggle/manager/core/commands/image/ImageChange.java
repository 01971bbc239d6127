package dev.waggle.manager.core.commands.image;

import dev.waggle.manager.core.state.decision.Command;
import dev.waggle.manager.core.state.decision.Proposals;
import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.ImageContent;

/** What a manager reports to the leader about its files. Each change may be sent twice. */
public sealed interface ImageChange {
  record RequestBody(ImageChange change) {}

  /** A log index at which the state has the change. */
  record Committed(long index) {}

  record Add(String repository, ImageContent content, NodeId holder, String actor)
      implements ImageChange {
    @Override
    public Command<String> command() {
      return ImageCommands.add(repository, content, holder).by(actor);
    }
  }

  record SetHolder(String name, NodeId manager, boolean holds) implements ImageChange {
    @Override
    public Command<String> command() {
      return ImageCommands.setHolder(name, manager, holds);
    }
  }

  record MakeRoom(NodeId manager) implements ImageChange {
    @Override
    public Command<String> command() {
      return ImageCommands.makeRoom(manager);
    }
  }

  Command<String> command();

  default Committed commit(Proposals leader) {
    leader.submit(command());
    // The read tells the other managers of the commit now, not with the next heartbeat.
    return new Committed(leader.read().appliedIndex());
  }
}
