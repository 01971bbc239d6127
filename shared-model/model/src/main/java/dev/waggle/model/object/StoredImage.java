package dev.waggle.model.object;

import dev.waggle.model.id.NodeId;
import dev.waggle.model.image.ImageContent;
import dev.waggle.model.image.StoredImageName;
import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Version;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;

/**
 * An image whose files the managers keep outside the log.
 *
 * @param holders the managers that have verified all its files
 * @param pullingAhead nodes that an update has asked to pull it, and that no task entitles to
 * @param expiresMillis cluster time of its removal; empty while something names it
 * @param reservedUntilMillis cluster time until which it awaits the deploy that has added it; 0
 *     once a service has run it
 */
@RecordBuilder
public record StoredImage(
    StoredImageName name,
    Version version,
    Instant createdAt,
    ImageContent content,
    List<NodeId> holders,
    List<NodeId> pullingAhead,
    OptionalLong expiresMillis,
    OptionalLong reservedUntilMillis)
    implements StoredObject, StoredImageBuilder.With {
  public StoredImage {
    holders = Copies.of(holders);
    pullingAhead = Copies.of(pullingAhead);
  }

  @Override
  public String key() {
    return name.toString();
  }
}
