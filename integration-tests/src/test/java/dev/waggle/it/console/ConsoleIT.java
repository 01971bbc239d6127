package dev.waggle.it.console;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.Timeout;

/** All console tests share one swarm and one browser, since starting them is slow. */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
@Timeout(900)
class ConsoleIT {
  private static @Nullable Shop started;

  @BeforeAll
  static void start() throws IOException {
    Browser.assumeInstalled();
    started = new Shop();
    started.deploy();
  }

  @AfterAll
  static void stop() {
    if (started != null) {
      started.close();
    }
  }

  private static Shop shop() {
    return requireNonNull(started);
  }

  @AfterEach
  void the_page_has_neither_thrown_nor_violated_its_policy() {
    assertThat(shop().browser.errors()).isEmpty();
  }

  @Nested
  @Order(1)
  class Access extends AccessScenes {
    Access() {
      super(shop());
    }
  }

  @Nested
  @Order(2)
  class Jobs extends JobScenes {
    Jobs() {
      super(shop());
    }
  }

  @Nested
  @Order(3)
  class Pages extends PageScenes {
    Pages() {
      super(shop());
    }
  }

  @Nested
  @Order(3)
  class Definitions extends DefinitionScenes {
    Definitions() {
      super(shop());
    }
  }

  @Nested
  @Order(3)
  class LongNames extends LongNameScenes {
    LongNames() {
      super(shop());
    }
  }

  @Nested
  @Order(3)
  class Logs extends LogScenes {
    Logs() {
      super(shop());
    }
  }

  @Nested
  @Order(4)
  class Policy extends PolicyScenes {
    Policy() {
      super(shop());
    }
  }

  @Nested
  @Order(4)
  class Usage extends UsageScenes {
    Usage() {
      super(shop());
    }
  }

  @Nested
  @Order(4)
  class Volumes extends VolumeScenes {
    Volumes() {
      super(shop());
    }
  }

  @Nested
  @Order(4)
  class Sites extends SiteScenes {
    Sites() {
      super(shop());
    }
  }

  @Nested
  @Order(5)
  class Stacks extends StackScenes {
    Stacks() {
      super(shop());
    }
  }

  @Nested
  @Order(6)
  class Outages extends OutageScenes {
    Outages() {
      super(shop());
    }
  }
}
