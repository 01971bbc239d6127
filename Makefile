# What is run often, by name. `make help` lists it.
MVN ?= ./mvnw -B -ntp
SEED ?=
SEEDS ?=
SCRIPTS ?=
FIRST ?=
JMH ?=
MODULES_UNDER_TEST = shared-model,manager-war,agent-war,ear/launcher
# The version that `make upgrade` starts from, by its commit.
RELEASED ?= 3bd6566
RELEASED_DIR = target/released/$(RELEASED)
# Runs the ITs that -Dit.test names, and no other test.
ITS = $(MVN) verify -Pfull,rest -Dwaggle.skip.units -Dspotless.check.skip -Dfailsafe.failIfNoSpecifiedTests=false

.PHONY: help quick verify full sim engine old-engine compat compat-record golden faults networks upgrade bench jmh format reproducible

help:
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST)

quick: ## compile, unit and architecture tests
	$(MVN) -pl $(MODULES_UNDER_TEST) test

verify: ## unit tests, the simulation and the Arquillian cluster; needs only a JDK
	$(MVN) verify
	.ci/count

full: ## the same with all seeds, the formatting, and the tests with containers, networks and real hosts (needs root and what .ci/run installs); all but what only faults, networks, golden and upgrade run
	$(MVN) verify -Pfull
	.ci/count

sim: ## the simulation: make sim SEED=4711 replays a run and writes its trace, SEEDS=5000 tries many (FIRST=n: from there; TEST=ChaosSimTest: only that) and lists all that fail
	$(MVN) -pl integration-tests -am package -Dwaggle.seeds=all -Dtest='$(or $(TEST),*SimTest)' -Dsurefire.failIfNoSpecifiedTests=false \
	  $(if $(SEED),-Dwaggle.sim.seed=$(SEED)) \
	  $(if $(SEEDS),-Dwaggle.sim.seeds=$(SEEDS) -Draft.runs=$(SEEDS)) \
	  $(if $(FIRST),-Dwaggle.sim.first=$(FIRST) -Draft.seed=$(FIRST))

engine: ## tests against a real Docker Engine (needs dockerd and root)
	$(ITS) -Dit.test='*EngineIT'

old-engine: ## the tests of engine and networks once more, for another dockerd that is first on the PATH; .ci/run gives it 20.10 (needs root)
	$(ITS) -Dit.test='*EngineIT,PrivateRegistryIT,SwarmParityIT,OverlayStackIT' -Dwaggle.it.reports=old-engine-reports

compat: ## the article and all scripts on three hosts, beside a real Docker swarm: make compat SEED=7 draws other names and counts, SCRIPTS=jobs,nodes only those (needs dockerd and root)
	$(ITS) -Dit.test='*CompatIT' -Dwaggle.compat.live=true $(if $(SEED),-Dwaggle.compat.seed=$(SEED)) $(if $(SCRIPTS),-Dwaggle.compat.scripts=$(SCRIPTS))

compat-record: ## plays article and scripts on a real swarm and keeps its answers, with which -Pfull compares; SCRIPTS as above (needs dockerd and root)
	$(ITS) -Dit.test='$(if $(SCRIPTS),Scripts,*)CompatIT' -Dwaggle.compat.record=true $(if $(SCRIPTS),-Dwaggle.compat.scripts=$(SCRIPTS))

golden: ## the 661 recorded calls of a real swarm on five hosts: a quarter of an hour (needs dockerd, root and docker-py 7); SEED=7, SECTIONS=05-07,12; TRANSCRIPT=DIR only compares an earlier play
	$(ITS) -Dit.test=GoldenIT $(if $(SEED),-Dwaggle.golden.seed=$(SEED)) \
	  $(if $(SECTIONS),-Dwaggle.golden.sections=$(SECTIONS)) $(if $(TRANSCRIPT),-Dwaggle.golden.transcript='$(abspath $(TRANSCRIPT))')

faults: ## every fault on real hosts, also in pairs: an hour (needs dockerd and root); FAULTS=KILL,CUT only those and their pairs, PART=2/3 the second third
	$(ITS) -Dit.test='*FaultsIT' -Dwaggle.faults=$(or $(FAULTS),all) $(if $(PART),-Dwaggle.faults.part=$(PART))

networks: ## overlay networks on real hosts under load, faults and unusual settings: half an hour (needs dockerd and root)
	$(ITS) -Dit.test='Overlay*IT' -Dwaggle.test.jvms=1

upgrade: $(RELEASED_DIR)/built ## a swarm of the released version, which it builds once, is replaced node by node under load; RELEASED=1c6774b starts from that one (needs dockerd and root)
	$(ITS) -Dit.test=RollingUpgradeIT -Dwaggle.released='$(CURDIR)/$(RELEASED_DIR)' \
	  -Dwaggle.released.commit=$$(git rev-parse '$(RELEASED)^{commit}')

$(RELEASED_DIR)/built:
	@git cat-file -e '$(RELEASED)^{commit}' 2>/dev/null \
	  || { echo "The released version, commit $(RELEASED), is not in this clone: git fetch --unshallow" >&2; exit 1; }
	rm -rf $(@D)
	mkdir -p $(@D)
	git archive $(RELEASED) | tar -x -C $(@D)
	cd $(@D) && $(MVN) -Dfast -pl ear -am package -DskipTests && { bin/waggle prepare || true; }
	touch $@

bench: ## what the documentation promises, measured beside a real swarm (needs dockerd and root)
	bench/run

jmh: ## scheduler and reducer at 100,000 tasks: make jmh JMH='Scheduler -p tasks=1000'
	# What was compiled without the benchmarks' annotation processor would not be compiled again.
	rm -rf manager-war/target/test-classes manager-war/target/maven-status
	$(MVN) -Dfast -Pjmh -pl manager-war -am test -DskipTests -Djmh.arguments="$(JMH)"

format: ## apply the formatter
	$(MVN) -Dfast spotless:apply

reproducible: ## build twice, compare the checksums of jars, WARs and EAR
	.ci/reproducible
