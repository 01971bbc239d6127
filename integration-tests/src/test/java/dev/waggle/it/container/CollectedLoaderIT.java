package dev.waggle.it.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.jdi.Bootstrap;
import com.sun.jdi.ClassType;
import com.sun.jdi.Location;
import com.sun.jdi.VirtualMachine;
import com.sun.jdi.connect.Connector;
import com.sun.jdi.connect.ListeningConnector;
import com.sun.jdi.event.BreakpointEvent;
import com.sun.jdi.event.ClassPrepareEvent;
import com.sun.jdi.event.Event;
import com.sun.jdi.event.EventSet;
import com.sun.jdi.request.ClassPrepareRequest;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A debugger runs a garbage collection while the server holds a WAR's class loader only weakly. */
class CollectedLoaderIT {
  private static final String CONTEXT = "org.glassfish.deployment.common.DeploymentContextImpl";
  private static final int WARS = 2;

  @Test
  void a_node_starts_although_a_collection_takes_the_loader_of_each_war() throws Exception {
    ListeningConnector debugger =
        Bootstrap.virtualMachineManager().listeningConnectors().stream()
            .filter(one -> one.name().equals("com.sun.jdi.SocketListen"))
            .findAny()
            .orElseThrow();
    Map<String, Connector.Argument> listener = debugger.defaultArguments();
    listener.get("localAddress").setValue("127.0.0.1");
    String address = debugger.startListening(listener);
    FutureTask<Integer> collections = new FutureTask<>(() -> collect(debugger.accept(listener)));
    new Thread(collections, "debugger").start();

    try (NodeProcess node =
        NodeProcess.withJavaOptions("-agentlib:jdwp=transport=dt_socket,address=" + address)) {
      assertThat(collections.get(1, TimeUnit.MINUTES)).isEqualTo(WARS);
      assertThat(node.swarm().path("ID").asText()).isNotEmpty();
      assertThat(node.stackTraces()).isEmpty();
    } finally {
      debugger.stopListening(listener);
    }
  }

  /** Collects once for each WAR, and returns how often. */
  private static int collect(VirtualMachine node) throws Exception {
    ClassPrepareRequest loaded = node.eventRequestManager().createClassPrepareRequest();
    loaded.addClassFilter(CONTEXT);
    loaded.enable();
    int count = 0;
    try {
      while (count < WARS) {
        EventSet events = node.eventQueue().remove();
        for (Event event : events) {
          if (event instanceof ClassPrepareEvent context) {
            node.eventRequestManager().createBreakpointRequest(afterCreation(context)).enable();
          } else if (event instanceof BreakpointEvent stop && isFirstTry(stop)) {
            ClassType system = (ClassType) node.classesByName("java.lang.System").getFirst();
            system.invokeMethod(stop.thread(), system.methodsByName("gc").getFirst(), List.of(), 0);
            count++;
          }
        }
        events.resume();
      }
    } finally {
      node.dispose();
    }
    return count;
  }

  private static Location afterCreation(ClassPrepareEvent context) throws Exception {
    List<Location> lines =
        context
            .referenceType()
            .methodsByName("createDeploymentClassLoader")
            .getFirst()
            .allLineLocations();
    return lines.getLast();
  }

  private static boolean isFirstTry(BreakpointEvent stop) throws Exception {
    String caller = stop.thread().frame(1).location().declaringType().name();
    return caller.equals("com.sun.enterprise.v3.server.ApplicationLifecycle");
  }
}
