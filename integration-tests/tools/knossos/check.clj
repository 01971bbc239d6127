;; Checks a history of `make chaos` with Knossos, Jepsen's checker: clojure -M check.clj history.edn
;; It exits with 0 if the history is linearizable. docs/design/chaos.md describes the model.
(ns check
  (:require [clojure.edn :as edn]
            [clojure.java.io :as io]
            [knossos.model :as model]
            [knossos.wgl :as wgl])
  (:import (knossos.model Model)))

;; A slot is one name: its :value and :id, if there are any, the highest :version that was read
;; under it, and whether that is the version of the value (:read). No write returns its version,
;; so the first read after a write fixes it.

(defn due
  "What a single server responds."
  [f call slot]
  (cond (= f :list)                                    "ok"
        (= f :create)                                  (if (:value slot) "exists" "ok")
        (nil? (:value slot))                           "missing"
        (and (= f :remove) (not= (:id call) (:id slot))) "missing"
        (and (= f :update)
             (not (and (:read slot) (= (:version call) (:version slot))))) "conflict"
        :else                                          "ok"))

(defn may-show? [slot config]
  (and (= (:value slot) (:value config))
       (= (:id config) (or (:id slot) (:id config)))
       ((if (:read slot) = <) (:version slot 0) (:version config))))

(defn show [slots f {:keys [name configs]}]
  (let [names (if (= f :read) [name] (filter (comp :value slots) (keys slots)))]
    (when (and (= (sort names) (sort (map :name configs)))
               (every? #(may-show? (slots (:name %)) %) configs))
      (into slots (for [c configs] [(:name c) (-> c (dissoc :name) (assoc :read true))])))))

(defn next-slots
  "Nil if the call is impossible here. A call of unknown outcome has no :outcome."
  [slots f {:keys [name outcome] :as call}]
  (let [slot    (slots name)
        wanted  (due f call slot)
        written #(assoc slots name {:value %1, :id %2, :version (:version slot 0)})]
    (cond (and outcome (not= outcome wanted)) nil
          (not= wanted "ok")                  slots
          (= f :create)                       (written (:value call) (:created call))
          (= f :update)                       (written (:value call) (:id slot))
          (= f :remove)                       (written nil nil)
          :else                               (show slots f call))))

(defrecord Configs [slots]
  Model
  (step [_ op]
    (if-let [after (next-slots slots (:f op) (:value op))]
      (Configs. after)
      (model/inconsistent (str "impossible in " slots)))))

(defn groups
  "Each :value is [group call], as with jepsen.independent. Groups share no name."
  [file]
  (with-open [lines (io/reader file)]
    (->> (line-seq lines)
         (map edn/read-string)
         (remove #(= :nemesis (:process %)))
         (group-by (comp first :value))
         (into (sorted-map)))))

(let [all (groups (first *command-line-args*))
      bad (doall
            (for [[group ops] all
                  :let  [history (mapv #(-> % (update :value second) (dissoc :index)) ops)
                         result  (wgl/analysis (Configs. {}) history)]
                  :when (not (true? (:valid? result)))]
              (println "group" group ":valid?" (:valid? result) (pr-str (:op result)))))]
  (println (- (count all) (count bad)) "of" (count all) "groups are linearizable")
  (System/exit (if (and (seq all) (empty? bad)) 0 1)))
