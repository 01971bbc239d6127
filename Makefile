# What is run often, by name. `make help` lists it.
MVN ?= ./mvnw -B -ntp
SEED ?=
SEEDS ?=
SCRIPTS ?=
FIRST ?=
JMH ?=
MODULES_UNDER_TEST = manager-war,agent-war,ear/launcher,ear/cli
# The version that `make upgrade` starts from, by its commit.
RELEASED ?= 7423cb7
RELEASED_DIR = target/released/$(RELEASED)
FROM =
UPGRADE_FROM = $(abspath $(or $(FROM),$(RELEASED_DIR)))
ALL_SERVERS = payara,wildfly,wildfly-preview,liberty
# Runs the ITs that -Dit.test names, and no other test.
ITS = $(MVN) verify -Pfull,rest -Dwaggle.skip.units -Dspotless.check.skip -Dfailsafe.failIfNoSpecifiedTests=false
DIST = $(MVN) -Pdist $(if $(filter system,$(JAVA)),'-P!runtime') -pl ear/dist -am
DIST_ITS = $(DIST) verify -Dwaggle.skip.units \
  -Dfailsafe.failIfNoSpecifiedTests=false $(if $(SUITE),-Dwaggle.dist.suite=$(SUITE))

.PHONY: help quick lint verify full suite sim compat compat-record golden faults chaos soak upgrade app-servers bench jmh format reproducible dist dist-test playbook-test real-host image

help:
	@sed -n 's/^\([a-z-]*\):.*## /\1\t/p' $(MAKEFILE_LIST) | expand -t 15

quick: ## compile, and run the unit and architecture tests
	$(MVN) -pl $(MODULES_UNDER_TEST) -am test

lint: ## compile all again with Error Prone and NullAway, as .ci/run does
	rm -rf */target/maven-status ear/*/target/maven-status shared-model/*/target/maven-status
	$(MVN) -Dlint -Pdist package -DskipTests

verify: ## run the unit tests, the simulation and the Arquillian cluster (needs only a JDK)
	$(MVN) verify
	.ci/count

full: lint ## lint, then verify with all seeds and scenes, the format check, and the ITs that guard a commit (needs root and what .ci/run installs)
	$(MVN) verify -Pfull
	.ci/count

suite: ## run one row of .ci/suites, such as NAME=stacks; without a name, list them (needs root and what .ci/run installs)
	@MAVEN_ARGS="-B -ntp $$MAVEN_ARGS" .ci/suite $(NAME)

sim: ## run the simulation. SEED=4711 replays one run and writes its trace; SEEDS=5000 tries many seeds and lists those that fail; FIRST=n sets the first seed; TEST=ChaosSimTest runs one class
	$(MVN) -pl integration-tests -am package -Dwaggle.quiet=false -Dwaggle.seeds=all -Dwaggle.unit.jit=4 -Dtest='$(or $(TEST),*SimTest)' -Dsurefire.failIfNoSpecifiedTests=false \
	  $(if $(SEED),-Dwaggle.sim.seed=$(SEED)) \
	  $(if $(SEEDS),-Dwaggle.sim.seeds=$(SEEDS) -Draft.runs=$(SEEDS)) \
	  $(if $(FIRST),-Dwaggle.sim.first=$(FIRST) -Draft.seed=$(FIRST))

compat: ## run the article's scenario and all scripts on three hosts, and compare with a real Docker swarm. SEED=7 picks other names and counts; SCRIPTS=jobs,nodes runs only those (needs dockerd and root)
	$(ITS) -Dit.test='*CompatIT' -Dwaggle.compat.live=true $(if $(SEED),-Dwaggle.compat.seed=$(SEED)) $(if $(SCRIPTS),-Dwaggle.compat.scripts=$(SCRIPTS))

compat-record: ## record a real swarm's answers to the article's scenario and the scripts, for the suites to compare with. Takes SCRIPTS as compat does (needs dockerd and root)
	$(ITS) -Dit.test='$(if $(SCRIPTS),Scripts,*)CompatIT' -Dwaggle.compat.record=true $(if $(SCRIPTS),-Dwaggle.compat.scripts=$(SCRIPTS))

golden: ## replay the 661 recorded calls of a real swarm on five hosts, in 15 minutes. Takes SEED=7 and SECTIONS=05-07,12; TRANSCRIPT=DIR only compares an earlier run (needs dockerd, root and docker-py 7)
	$(ITS) -Dit.test=GoldenIT $(if $(SEED),-Dwaggle.golden.seed=$(SEED)) \
	  $(if $(SECTIONS),-Dwaggle.golden.sections=$(SECTIONS)) $(if $(TRANSCRIPT),-Dwaggle.golden.transcript='$(abspath $(TRANSCRIPT))')

FAULT_ITS. = *FaultsIT
FAULT_ITS.managers = ManagerFaultsIT
FAULT_ITS.rest = *FaultsIT,!ManagerFaultsIT
faults: ## inject every fault and pairs of faults on real hosts, in 90 minutes. FAULTS=KILL,CUT runs only those and their pairs; SEED=7 runs half of the pairs, and SEED=8 the other half; PART=managers runs the managers' faults, and PART=rest all others (needs dockerd and root)
	$(if $(FAULT_ITS.$(PART)),,$(error PART must be managers or rest))
	$(ITS) -Dit.test='$(FAULT_ITS.$(PART))' -Dwaggle.faults=$(or $(FAULTS),all) $(if $(SEED),-Dwaggle.faults.seed=$(SEED))

chaos: ## check histories of API calls to three and five managers under faults for linearizability, in ten minutes. Takes MINUTES=2, MANAGERS=3, SEED=7 and FAULTS=PAUSE,KILL; READS=stale must fail. SCENE=power-cuts CUTS=20 cuts the power of all managers instead (needs root and faketime)
	$(if $(filter-out histories power-cuts,$(SCENE)),$(error SCENE must be histories or power-cuts))
	$(ITS) -Dit.test=$(if $(filter power-cuts,$(SCENE)),PowerCutFaultsIT -Dwaggle.power.cuts=$(or $(CUTS),20),LinearizabilityIT) \
	  $(if $(SEED),-Dwaggle.chaos.seed=$(SEED)) $(if $(MINUTES),-Dwaggle.chaos.minutes=$(MINUTES)) \
	  $(if $(MANAGERS),-Dwaggle.chaos.managers=$(MANAGERS)) $(if $(FAULTS),-Dwaggle.chaos.faults=$(FAULTS)) \
	  $(if $(READS),-Dwaggle.chaos.reads=$(READS))

soak: ## keep three managers and two workers busy with PostgreSQL, Redis, nginx and Gunicorn under changes and faults for an hour; then check rows, failed requests and leaks. Takes MINUTES=60 and SEED=7 (needs dockerd, docker-registry, docker-compose, mmdebstrap, micromamba, Debian's mirror and root)
	$(ITS) -Dit.test=SoakIT $(if $(SEED),-Dwaggle.soak.seed=$(SEED)) $(if $(MINUTES),-Dwaggle.soak.minutes=$(MINUTES))

upgrade: $(if $(FROM),,$(RELEASED_DIR)/built) ## build the released version once, and upgrade a swarm of it node by node under load. TEST='*UpgradeIT' adds its shop and its logs; FROM=DIR takes a clone in which it is built (needs dockerd and root)
	WAGGLE_HOME='$(UPGRADE_FROM)/ear/target/node' '$(UPGRADE_FROM)/bin/waggle' prepare || true
	$(ITS) '-Dit.test=$(or $(TEST),RollingUpgradeIT)' -Dwaggle.test.jvms=1 '-Dwaggle.released=$(UPGRADE_FROM)'

$(RELEASED_DIR)/built:
	@git cat-file -e '$(RELEASED)^{commit}' 2>/dev/null \
	  || { echo "The released version, commit $(RELEASED), is not in this clone: run git fetch --unshallow" >&2; exit 1; }
	rm -rf $(@D)
	mkdir -p $(@D)
	git archive $(RELEASED) | tar -x -C $(@D)
	cd $(@D) && $(MVN) -Dfast -pl ear -am package -Dmaven.test.skip
	touch $@

app-servers: ## run waggle.ear on Payara Server, WildFly, WildFly Preview and Open Liberty, each alone and all in one swarm. SERVERS=wildfly takes only that one (needs dockerd and root; downloads 1.1 GB)
	$(ITS) -P$(or $(SERVERS),$(ALL_SERVERS)) -Dit.test='*ServersIT' -Dwaggle.test.jvms=1

dist: ## write the Debian package, the archive, both clients and the SBOM to target/dist. JAVA=system builds them without their own Java
	$(DIST) package -DskipTests -Dmaven.test.skip

image: dist ## import the container image waggle:VERSION into the engine that docker uses (needs root and mmdebstrap)
	ear/dist/image "$$(ls -t target/dist/*.deb | head -n 1)"

dist-test: ## install, upgrade, remove and purge the package in a fresh Debian under systemd, and run the image there. SUITE=trixie picks the Debian (needs root, mmdebstrap and systemd-container)
	$(DIST_ITS) -Dit.test=ArchiveIT,DebianIT

playbook-test: ## set up, repair and upgrade a swarm of fresh Debians with the Ansible playbook. Takes SUITE (needs JDK 25, root, ansible-core, mmdebstrap and systemd-container). TEST=BucketIT tries backups to a bucket, TEST=PatchIT patching and TEST=TunnelIT the tunnel for CI jobs, with any JDK
	$(DIST_ITS) -Dit.test=$(or $(TEST),PlaybookIT)

real-host: dist ## boot the package in an emulated Debian, and take it through firewalld, apt, a restart of the engine and a reboot. VM_DIR=DIR keeps that Debian for the next run, SCENE='a_reboot*' picks scenes (needs JDK 25, root, mmdebstrap and qemu-system-x86)
	$(ITS) '-Dit.test=RealHostIT$(SCENE:%=#%)' '-Dwaggle.vm.dir=$(abspath $(VM_DIR))' \
	  "-Dwaggle.deb=$$(ls -t '$(CURDIR)'/target/dist/*_amd64.deb | head -n 1)"

bench: dist ## measure the documented figures on Waggle and on a real Docker swarm (needs dockerd, docker-registry and root)
	bench/run

jmh: ## benchmark the scheduler and the reducer at 100,000 tasks. JMH='Scheduler -p tasks=1000' passes arguments
	# What was compiled without the benchmarks' annotation processor would not be compiled again.
	rm -rf manager-war/target/test-classes manager-war/target/maven-status
	$(MVN) -Pjmh -pl manager-war -am test -DskipTests -Djmh.arguments="$(JMH)"

format: ## apply the formatter
	$(MVN) -Pdist spotless:apply

reproducible: ## build twice and compare the checksums of the jars, the WARs, the EAR and target/dist
	.ci/reproducible

.PHONY: release-check
release-check: ## run every suite on clones of HEAD, in parts, and print one table. A second call goes on with the parts that have not passed on this commit. PARTS='golden faults' runs only those; PARTS=--table runs none (needs root, and ten hours on two cores)
	@.ci/release-check $(PARTS)
