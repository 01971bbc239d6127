// Checks a history of `make chaos` with Porcupine: go run -mod=mod . history.jsonl
//
// It exits with 0 if the history is linearizable. Otherwise it names the groups that are not, and
// draws the first of them in FILE.html. docs/design/chaos.md describes the model.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"os"
	"reflect"
	"sort"
	"time"

	"github.com/anishathalye/porcupine"
)

type input struct {
	Kind, Name, ID string
	Group          int
	Version, Value int64
}

type config struct {
	Name, ID       string
	Version, Value int64
}

type output struct {
	Outcome, Created string
	Configs          []config
}

// One name. No write returns its version, so the first read after a write fixes it.
type slot struct {
	Value   int64  // 0: there is no such config
	ID      string // empty: nobody knows it yet
	Version int64  // the highest that was read under this name
	Read    bool   // whether that is the version of Value
}

type state map[string]slot

func (s state) with(name string, changed slot) state {
	next := state{name: changed}
	for other, kept := range s {
		if other != name {
			next[other] = kept
		}
	}
	return next
}

// What a single server responds.
func due(in input, at slot) string {
	exists := at.Value != 0
	switch {
	case in.Kind == "create" && exists:
		return "exists"
	case in.Kind == "create" || in.Kind == "list":
		return "ok"
	case !exists || in.Kind == "remove" && at.ID != in.ID:
		return "missing"
	case in.Kind == "update" && !(at.Read && at.Version == in.Version):
		return "conflict"
	}
	return "ok"
}

func show(s state, in input, configs []config) (bool, state) {
	wanted := map[string]bool{}
	for name, at := range s {
		if at.Value != 0 && (in.Kind == "list" || name == in.Name) {
			wanted[name] = true
		}
	}
	for _, c := range configs {
		at := s[c.Name]
		version := at.Read && c.Version == at.Version || !at.Read && c.Version > at.Version
		if !wanted[c.Name] || c.Value != at.Value || at.ID != "" && c.ID != at.ID || !version {
			return false, s
		}
		delete(wanted, c.Name)
		s = s.with(c.Name, slot{c.Value, c.ID, c.Version, true})
	}
	return len(wanted) == 0, s
}

// A call of unknown outcome never returns, so "it had no effect" is "it comes last".
func step(before, request, response interface{}) (bool, interface{}) {
	s, in, out := before.(state), request.(input), response.(output)
	at := s[in.Name]
	outcome := due(in, at)
	switch {
	case out.Outcome != outcome && out.Outcome != "unknown":
		return false, s
	case outcome != "ok":
		return true, s
	case in.Kind == "create":
		return true, s.with(in.Name, slot{in.Value, out.Created, at.Version, false})
	case in.Kind == "update":
		return true, s.with(in.Name, slot{in.Value, at.ID, at.Version, false})
	case in.Kind == "remove":
		return true, s.with(in.Name, slot{0, "", at.Version, false})
	}
	return show(s, in, out.Configs)
}

var model = porcupine.Model{
	Init:  func() interface{} { return state{} },
	Step:  step,
	Equal: reflect.DeepEqual,
}

// Groups share no name, so each is checked alone. Calls that failed were never carried out.
func load(path string) map[int][]porcupine.Operation {
	file, err := os.Open(path)
	if err != nil {
		log.Fatal(err)
	}
	defer file.Close()
	groups := map[int][]porcupine.Operation{}
	for lines := json.NewDecoder(file); ; {
		var in input
		var out output
		op := porcupine.Operation{Input: &in, Output: &out}
		if err := lines.Decode(&op); err == io.EOF {
			return groups
		} else if err != nil {
			log.Fatal(err)
		}
		if out.Outcome != "failed" {
			op.Input, op.Output = in, out
			groups[in.Group] = append(groups[in.Group], op)
		}
	}
}

func main() {
	if len(os.Args) != 2 {
		log.Fatal("usage: go run -mod=mod . history.jsonl")
	}
	groups := load(os.Args[1])
	if len(groups) == 0 {
		log.Fatal("the history is empty")
	}
	var numbers []int
	for number := range groups {
		numbers = append(numbers, number)
	}
	sort.Ints(numbers)
	calls, bad := 0, 0
	for _, number := range numbers {
		calls += len(groups[number])
		result, info := porcupine.CheckOperationsVerbose(model, groups[number], 5*time.Minute)
		if result == porcupine.Ok {
			continue
		}
		fmt.Printf("group %d: %s\n", number, result)
		if bad++; bad == 1 {
			if err := porcupine.VisualizePath(model, info, os.Args[1]+".html"); err != nil {
				log.Print(err)
			}
		}
	}
	fmt.Printf("%d of %d groups are linearizable (%d calls)\n", len(groups)-bad, len(groups), calls)
	if bad > 0 {
		os.Exit(1)
	}
}
