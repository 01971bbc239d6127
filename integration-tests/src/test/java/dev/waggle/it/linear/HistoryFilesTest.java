package dev.waggle.it.linear;

import static org.assertj.core.api.Assertions.assertThat;

import dev.waggle.it.linear.Response.Outcome;
import dev.waggle.it.linear.Response.Shown;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryFilesTest {
  private static final List<Call> CALLS =
      List.of(
          new Call(
              2, 1, 7, 1, 3, Request.create("a", 5), Response.undecided(Outcome.UNKNOWN, "\"?\"")),
          new Call(
              2, 1, 7, 4, 5, Request.list(), Response.showing(List.of(new Shown("a", "A", 9, 5)))),
          new Call(2, 1, 7, 6, 7, Request.update("a", 8, 6), Response.of(Outcome.CONFLICT)),
          new Call(
              2, 1, 7, 8, 9, Request.remove("a", "A"), Response.undecided(Outcome.FAILED, "no")));

  @Test
  void for_porcupine_a_call_of_unknown_outcome_never_returns() {
    assertThat(HistoryFiles.porcupine(CALLS.getFirst()))
        .isEqualTo(
            """
            {"ClientId":2,"Call":1,"Return":9223372036854775807,\
            "Input":{"name":"a","value":5,"kind":"create","group":7},\
            "Output":{"outcome":"unknown","error":"\\"?\\""},"Metadata":{"manager":1}}\
            """);
  }

  @Test
  void for_jepsen_it_ends_its_process_and_a_refusal_is_a_result() {
    assertThat(
            String.join(
                "\n", HistoryFiles.jepsen(CALLS, List.of(new Disturbance(2, 10, "kill 1")))))
        .isEqualTo(
            """
            {:index 0, :time 1, :type :invoke, :process 2, :manager 1, :f :create, :value [7 {:name "a", :value 5}]}
            {:index 1, :time 2, :type :info, :process :nemesis, :f :start, :value "kill 1"}
            {:index 2, :time 3, :type :info, :process 2, :manager 1, :f :create, :value [7 {:name "a", :value 5}], :error "\\"?\\""}
            {:index 3, :time 4, :type :invoke, :process 1002, :manager 1, :f :list, :value [7 {}]}
            {:index 4, :time 5, :type :ok, :process 1002, :manager 1, :f :list, :value [7 {:outcome "ok", :configs [{:name "a", :id "A", :version 9, :value 5}]}]}
            {:index 5, :time 6, :type :invoke, :process 1002, :manager 1, :f :update, :value [7 {:name "a", :version 8, :value 6}]}
            {:index 6, :time 7, :type :ok, :process 1002, :manager 1, :f :update, :value [7 {:name "a", :version 8, :value 6, :outcome "conflict"}]}
            {:index 7, :time 8, :type :invoke, :process 1002, :manager 1, :f :remove, :value [7 {:name "a", :id "A"}]}
            {:index 8, :time 9, :type :fail, :process 1002, :manager 1, :f :remove, :value [7 {:name "a", :id "A"}], :error "no"}
            {:index 9, :time 10, :type :info, :process :nemesis, :f :stop, :value "kill 1"}\
            """);
  }
}
