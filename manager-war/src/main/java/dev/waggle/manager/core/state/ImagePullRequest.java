package dev.waggle.manager.core.state;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.object.Service;
import dev.waggle.protocol.PullReport;
import java.util.function.Consumer;

/**
 * A move's request that a node pull a service's image. Pulls are soft state, so it is repeated
 * until the pull has ended.
 *
 * @param answer gets the pull's state in the same round
 */
public record ImagePullRequest(Service service, NodeId node, Consumer<PullReport> answer) {}
