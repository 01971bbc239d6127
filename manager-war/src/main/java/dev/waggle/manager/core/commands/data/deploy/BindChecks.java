package dev.waggle.manager.core.commands.data.deploy;

import dev.waggle.manager.core.commands.data.DataScan;
import dev.waggle.manager.core.deciders.data.DataCopies;
import dev.waggle.manager.core.deciders.stack.Stack;
import dev.waggle.manager.core.state.data.DataClaims;
import dev.waggle.model.meta.Extra;
import dev.waggle.model.meta.Printable;
import dev.waggle.model.policy.Labels;
import dev.waggle.model.policy.LocalData;
import dev.waggle.model.spec.service.ServiceSpec;
import dev.waggle.model.spec.volume.BindOptions;
import dev.waggle.model.spec.volume.BindOptionsBuilder;
import dev.waggle.model.spec.volume.Mount;
import dev.waggle.model.stack.ClientDirectory;
import dev.waggle.model.stack.Note;
import dev.waggle.model.stack.WrittenBind;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks the source of each bind mount against what exists on the nodes. */
record BindChecks(
    Stack stack, DataScan dataScan, Map<String, ClientDirectory> found, List<Note> notes) {

  ServiceSpec check(ServiceSpec spec, WrittenBind bind) {
    Mount mount = Specs.mountAt(spec, bind.target()).orElseThrow();
    LocalData data = LocalData.of(spec.nameOrEmpty(), mount, 1).orElse(null);
    if (data == null) {
      return spec;
    }
    DataCopies copies = dataScan.of(stack.state(), data);
    Optional<Mount> deployed =
        stack
            .service(spec.nameOrEmpty())
            .flatMap(service -> Specs.mountAt(service.spec(), bind.target()))
            .filter(old -> old.source().equals(mount.source()));
    boolean missing = copies.filled().isEmpty() && copies.empty().isEmpty();
    boolean pinned = DataClaims.of(spec, Labels.policies(spec), 1).contains(data);
    if (bind.relative().isPresent()) {
      ClientDirectory ofClient = found.get(bind.relative().get());
      if (ofClient != null && deployed.isEmpty()) {
        new MissingFiles(stack.state(), dataScan, bind, ofClient).refuse(spec, data, pinned);
      }
      if ((pinned || copies.shared()) && notes.remove(bind.notCopied()) && copies.isNowhere()) {
        notes.add(
            bind.place()
                .withMessage(
                    Note.Level.WARNING,
                    Printable.line(
                        "no node has "
                            + data.source()
                            + ", so it starts empty: if it needs files, copy them to one node first")));
      } else if (notes.remove(bind.notCopied())) {
        notes.add(
            bind.place()
                .withMessage(
                    Note.Level.WARNING,
                    Printable.line(
                        "each node has its own "
                            + data.source()
                            + ": put the files there on each"
                            + (data.writable()
                                ? ", or write :ro to send a directory that tasks only read"
                                : ""))));
      }
      return spec;
    }
    // An unresponsive node may have the path. A pinned task waits for that node's answer, but an
    // unpinned one would start with an empty directory.
    boolean isNew = copies.isNowhere() || (missing && pinned);
    if (bind.creates() && deployed.map(BindChecks::createsSource).orElse(isNew)) {
      BindOptions options =
          mount
              .bindOptions()
              .orElseGet(() -> BindOptionsBuilder.builder().extra(Extra.NONE).build());
      return Specs.withMount(
          spec,
          mount.withBindOptions(Optional.of(options.withCreateMountpoint(Optional.of(true)))));
    }
    if (copies.isNowhere() && !createsSource(mount)) {
      notes.add(
          bind.place()
              .withMessage(
                  deployed.isEmpty() || stack.memory().isProtected()
                      ? Note.Level.WARNING
                      : Note.Level.INFO,
                  "no node has it, so nodes will reject the tasks: create it, or use the long form with bind.create_host_path: true"));
    }
    return spec;
  }

  private static boolean createsSource(Mount mount) {
    return mount.bindOptions().flatMap(BindOptions::createMountpoint).orElse(false);
  }
}
