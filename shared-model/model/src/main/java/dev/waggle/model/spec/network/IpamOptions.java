package dev.waggle.model.spec.network;

import dev.waggle.model.meta.Copies;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.spec.Driver;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/** How addresses of a network are given out. */
@RecordBuilder
public record IpamOptions(Optional<Driver> driver, Optional<List<IpamConfig>> configs, Extra extra)
    implements IpamOptionsBuilder.With {
  public IpamOptions {
    configs = configs.map(Copies::of);
  }
}
