# Nothing needs to be exported: .mvn/with-jdk finds a JDK 25 and a Maven, or says in one line what is missing.
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules
# All targets write to the same folder; and the checks of a target come before its build.
.NOTPARALLEL:

WITH_JDK := .mvn/with-jdk

# Only warnings and errors, and what Surefire says. BuildMojo's one warning is wrong: it asks for the extensions that
# the pom does enable.
LOG := -Dorg.slf4j.simpleLogger
QUIET := -B -ntp -Dstyle.color=never $(LOG).defaultLogLevel=warn $(LOG).log.io.quarkus.maven.BuildMojo=error
MVN := $(WITH_JDK) mvn $(QUIET)

# Built again only if something changed; folders are listed too, so that a deleted file counts as a change.
BUILT := target/built
SOURCES := $(shell find pom.xml .mvn src deploy/postgresql -path src/main/web -prune -o -print 2>/dev/null)

VERSION := $(shell sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml)

# With what .mvn/build-steps needs: the start of each step, and each download.
BUILD_MVN = $(WITH_JDK) mvn $(filter-out -ntp,$(QUIET)) $(LOG).log.org.apache.maven.cli.event.ExecutionEventLogger=info \
	$(LOG).log.org.apache.maven.cli.transfer.Slf4jMavenTransferListener=info

# The native binary, as Quarkus names it, and what it is built of.
BINARY_BUILT := target/incumbent-$(VERSION)-runner
PRODUCT_SOURCES := $(filter pom.xml .mvn% src/main%,$(SOURCES))
HAS_NATIVE_IMAGE = command -v "$$GRAALVM_HOME/bin/native-image" || command -v "$$JAVA_HOME/bin/native-image" || command -v native-image

# At Ctrl-C make ends by the same signal, so it need not report the exit code of the command as well.
CTRL_C_IS_NO_ERROR = interrupted=; trap 'interrupted=yes' INT

# What lives in the test tree runs by plain java, not inside Maven: signals then reach it at once.
TEST_JAVA = $(WITH_JDK) java -Dincumbent.jar=$(CURDIR)/target/quarkus-app/quarkus-run.jar \
	-Djava.util.logging.manager=org.jboss.logmanager.LogManager \
	--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow \
	-cp "target/test-classes:target/classes:$$(cat target/test-class-path)"

# Long searches take another part with each commit, see src/harness/java/io/incumbent/Slice.java.
COMMITS = $(shell git rev-list --count HEAD 2>/dev/null || echo 0)
SHOWN = -Dmaven.test.redirectTestOutputToFile=false
TEST_MVN = $(MVN) $(LOG).log.org.apache.maven.plugin.surefire=info -Dincumbent.build=$(COMMITS)

# Only the classes to run are named, since for each @QuarkusTest that Surefire loads, Quarkus builds an application.
test_names = $$(grep -rE$(1) '$(2)' --include='*Test.java' src/test/java | sed 's|.*/||; s|\.java$$||' | paste -sd, -)
TEST_ANNOTATED = $(TEST_MVN) surefire:test -Dtest.tags.left-out= -Dtest=$(or $(TESTS),$(call test_names,l,^@$(1)))

TARGETS = sed -n 's/^\([a-z-]*\):.*\#\# \(.*\)/  make \1|\2/p' $(MAKEFILE_LIST) | awk -F'|' '{ printf "%-24s %s\n", $$1, $$2 }'

.PHONY: help
help: ## What users need
	@$(TARGETS) | grep -E '^  make (demo|stores|run|install|test|help-all) '

.PHONY: help-all
help-all: ## All targets
	@$(TARGETS)

.PHONY: demo
demo: demo-check $(BUILT) ## Real PostgreSQL, real Redis, three instances: watch one lead. INSTANCES=5 TTL=3s DEMO_SECONDS=30 FIRST_PORT=20000
	@exec $(TEST_JAVA) io.incumbent.demo.Demo

# Run from its source, since nothing may have been built yet.
.PHONY: demo-check
demo-check:
	@$(CTRL_C_IS_NO_ERROR); \
		$(WITH_JDK) java -XX:TieredStopAtLevel=1 $(wildcard src/*/java/io/incumbent/demo/StartCheck.java) \
		|| { code=$$?; test -n "$$interrupted" || exit $$code; }

.PHONY: check
check: ## Under a minute: format, compiler checks of what has changed, and all tests that need no server and no process
	@$(TEST_MVN) test -Dquarkus.build.skip -Dquarkus.generate-code.skip -Dmaven.compiler.useIncrementalCompilation=false \
		-Dtest.jvm=-XX:TieredStopAtLevel=1 -Dincumbent.worlds=1000 \
		-Dtest="$(call test_names,L,^@(Needs|Tag|QuarkusTest))"

.PHONY: test
test: $(BUILT) ## Everything that must hold: format, compiler checks, all tests, native augmentation
	@$(TEST_MVN) spotless:check surefire:test quarkus:build@native-sources

.PHONY: test-all
test-all: COMMITS = all
test-all: test ## As make test, with all of the long searches, of which each build takes a part

SCHEMATHESIS = target/python/bin/schemathesis
$(SCHEMATHESIS):
	@{ python3 -m venv target/python && target/python/bin/pip install --quiet schemathesis==4.32.5 'psycopg[binary]==3.3.10'; } \
		|| { rm -rf target/python; echo "Schemathesis and psycopg could not be installed: python3 with its module venv, and PyPI, are needed." >&2; exit 1; }

NODE_PG = target/node/node_modules/pg
$(NODE_PG):
	@npm install --silent --no-save --prefix target/node pg@8.23.1 \
		|| { rm -rf target/node; echo "The driver pg for Node could not be installed: npm and its registry are needed." >&2; exit 1; }

# Each program is found on the PATH, or where its variable says.
.PHONY: test-programs
test-programs: $(BUILT) ## With PgBouncer, HAProxy, nginx, Node, Python, Go, Prometheus and Schemathesis: what is not installed is skipped. NGINX=path TESTS=AlertsTest
	@test -x $(SCHEMATHESIS) || $(MAKE) --no-print-directory $(SCHEMATHESIS) || true
	@test -e $(NODE_PG) || $(MAKE) --no-print-directory $(NODE_PG) || true
	@SCHEMATHESIS=$(CURDIR)/$(SCHEMATHESIS) PSYCOPG=$(CURDIR)/$(dir $(SCHEMATHESIS))python3 $(call TEST_ANNOTATED,Tag\("programs"\))

# The page of GET / is committed, so that nothing else needs Node.
.PHONY: web
web: ## The page of GET / from src/main/web, by Node and npm
	@cd src/main/web && npm ci --silent && npm run --silent build

.PHONY: test-browser
test-browser: $(BUILT) ## The page of GET / in Chromium, by Node. CHROMIUM=path SHOTS=folder for screenshots
	@test -e src/main/web/node_modules/playwright-core || (cd src/main/web && npm ci --silent)
	@CHROMIUM=$(or $(CHROMIUM),$$(command -v chromium)) SHOTS=$(SHOTS) $(call TEST_ANNOTATED,Tag\("browser"\))

# By whichever container engine answers. Images in Docker's own format keep their HEALTHCHECK; only podman has to be told.
# The name is written out since podman would complete it to localhost/, and Kubernetes to this one.
.PHONY: image
image: $(BUILT) ## The image of the JVM, incumbent:jvm. ENGINE=podman TAG=incumbent:jvm JVM_IMAGE=eclipse-temurin:25-jre SOURCE=https://...
	@format=; engine=$(ENGINE); test -n "$$engine" || for one in docker podman; do \
			if $$one info >/dev/null 2>&1; then engine=$$one; break; fi; done; \
		test -n "$$engine" || { echo "No container engine: start docker or podman, or say which: make image ENGINE=..." >&2; exit 1; }; \
		case $$engine in *podman*) format='--format docker' ;; esac; \
		$$engine build $$format -f src/main/docker/Dockerfile.jvm -t $(or $(TAG),docker.io/library/incumbent:jvm) \
			$(if $(JVM_IMAGE),--build-arg JVM_IMAGE=$(JVM_IMAGE)) $(if $(SOURCE),--build-arg SOURCE=$(SOURCE)) \
			--build-arg VERSION=$$(sed -n 's|^  <version>\(.*\)</version>|\1|p' pom.xml) \
			--build-arg REVISION=$$(git rev-parse HEAD 2>/dev/null || echo unknown) .

# Nothing can be assumed to be pulled, so the bases are made of Debian's packages and the JDK here.
.PHONY: test-images
test-images: $(BUILT) ## All images, built and tried by podman, and both Compose files; needs root, podman, podman-compose, debootstrap
	@test "$$(id -u)" -eq 0 || { echo "Needs root: base images are made by debootstrap." >&2; exit 1; }
	@for program in podman runc iptables podman-compose debootstrap; do PATH="$$PATH:/usr/sbin:/sbin" command -v $$program >/dev/null \
		|| missing="$$missing $$program"; done; test -z "$$missing" || { echo "Not there:$$missing. Install them, for example by" \
		"apt-get install podman runc netavark aardvark-dns iptables debootstrap, and pip install podman-compose." >&2; exit 1; }
	@$(WITH_JDK) src/test/docker/local-images java stores python
	@$(call TEST_ANNOTATED,Tag\("images"\))

.PHONY: test-kube
test-kube: kube-check $(BUILT) ## As test-chart, and chart and routing on the Kubernetes of KUBECONFIG, with images that its nodes have: INCUMBENT_IMAGE=name:tag POSTGRES_IMAGE= REDIS_IMAGE=
	@HELM="$(or $(HELM),helm)" $(call TEST_ANNOTATED,(NeedsCluster|Tag\("helm"\)))

.PHONY: bench-kube
bench-kube: kube-check $(BUILT) ## How long no signal is accepted when something happens to the leader's pod, on the same Kubernetes. ROUNDS=1 FAULTS=POD_DELETED,ROLLOUT ROUTING=readiness,label,endpointslice POLICY=retry CHANGES=true ENTRY=service or haproxy
	@exec $(TEST_JAVA) $(if $(ROUNDS),-Drounds=$(ROUNDS)) $(if $(FAULTS),-Dfaults=$(FAULTS)) $(if $(ROUTING),-Drouting=$(ROUTING)) \
		$(if $(POLICY),-Dpolicy=$(POLICY)) $(if $(CHANGES),-Dchanges=$(CHANGES)) $(if $(ENTRY),-Dentry=$(ENTRY)) \
		io.incumbent.bench.KubeBench

.PHONY: chaos-kube
chaos-kube: kube-check $(BUILT) ## Events of a sender that never sends again, through changes of leader and crashes on the same Kubernetes: none is lost. EVENTS=10000
	@$(MVN) surefire:test -Dtest.tags.left-out= $(SHOWN) -Dtest=NeverRepeatedTest -Dincumbent.kube.events=$(or $(EVENTS),10000) -Dincumbent.kube.rate=25

# KUBE_TOOL, where there is one, reaches the cluster, and its nodes as well.
.PHONY: kube-check
kube-check:
	@$(if $(KUBE_TOOL),$(KUBE_TOOL) exec) kubectl version >/dev/null 2>&1 \
		|| { echo "No Kubernetes answers: set KUBECONFIG to one (kubectl and helm must be on the PATH), or KUBE_TOOL to a program as described in src/harness/java/io/incumbent/kubernetes/Cluster.java." >&2; exit 1; }
	@$(if $(KUBE_TOOL),$(KUBE_TOOL) exec) helm version >/dev/null 2>&1 || { echo "No helm: install Helm 3." >&2; exit 1; }

.PHONY: test-chart
test-chart: $(BUILT) ## What the chart is rendered to, and what it refuses; needs Helm, no cluster. HELM=helm
	@command -v "$(or $(HELM),helm)" >/dev/null \
		|| { echo "No helm: install Helm 3.18 or newer, or set HELM to it." >&2; exit 1; }
	@HELM="$(or $(HELM),helm)" $(call TEST_ANNOTATED,Tag\("helm"\))

.PHONY: chart-docs
chart-docs: $(BUILT) ## The descriptions in the chart's schema, from the comments of its values
	@exec $(TEST_JAVA) io.incumbent.chart.ChartDocuments

# In the background, where the shell passes on at once what it is sent itself.
.PHONY: run
run: $(BUILT) ## One instance, against the databases of INCUMBENT_DATABASE_URL and INCUMBENT_REDIS_HOSTS. PROGRAM='python3 bot.py' runs while it leads
	@$(WITH_JDK) java -jar target/quarkus-app/quarkus-run.jar $(if $(PROGRAM),run -- $(PROGRAM)) & pid=$$!; interrupted=; \
		trap 'interrupted=yes; kill $$pid' INT; trap 'kill $$pid' TERM; \
		wait $$pid; code=$$?; while kill -0 $$pid 2>/dev/null; do wait $$pid; code=$$?; done; \
		test -n "$$interrupted" || exit $$code

.PHONY: stores
stores: $(BUILT) ## A PostgreSQL and a Redis on their usual ports, to try it with, until you press Ctrl-C
	@exec $(TEST_JAVA) io.incumbent.demo.Stores

DIST := target/incumbent-$(VERSION)

.PHONY: dist
dist: $(BUILT) ## All to install, as target/incumbent-VERSION.tar.gz. With BINARY=path of the native binary it needs no Java
	@rm -rf $(DIST) && mkdir -p $(DIST)/bin $(DIST)/lib $(DIST)/src/main && cp -R src/main/docker $(DIST)/src/main
	@$(if $(BINARY),cp "$(BINARY)" $(DIST)/lib/incumbent,cp -R target/quarkus-app/. $(DIST)/lib)
	@cp -R deploy helm examples docs *.md LICENSE $(DIST) && mv $(DIST)/deploy/incumbent $(DIST)/bin
	@tar -C target -czf $(DIST).tar.gz $(notdir $(DIST)) && echo $(DIST).tar.gz

PREFIX = /usr/local

.PHONY: install
install: dist ## The command incumbent, in PREFIX=/usr/local
	@rm -rf "$(DESTDIR)$(PREFIX)/lib/incumbent" && mkdir -p "$(DESTDIR)$(PREFIX)/lib" "$(DESTDIR)$(PREFIX)/bin"
	@cp -R $(DIST) "$(DESTDIR)$(PREFIX)/lib/incumbent"
	@# The JDK of the build may be the only one, and in no usual place.
	@test -n "$(BINARY)$(DESTDIR)" || $(WITH_JDK) sh -c 'ln -s "$$JAVA_HOME" "$(PREFIX)/lib/incumbent/lib/jdk"'
	@ln -sfn ../lib/incumbent/bin/incumbent "$(DESTDIR)$(PREFIX)/bin/incumbent" && echo "$(DESTDIR)$(PREFIX)/bin/incumbent"

.PHONY: simulate
simulate: $(BUILT) ## Replay one seed of the simulated world, with its trace, or run many. SEED=42, WORLDS=200000, VARIANT=...
	@test -n "$(SEED)$(WORLDS)" || { echo "Which seed? For example: make simulate SEED=42" >&2; exit 1; }
	@exec $(TEST_JAVA) io.incumbent.simulation.Replay

.PHONY: bench-fence
bench-fence: $(BUILT) ## The ways to fence a transaction, side by side on a real PostgreSQL
	@exec $(TEST_JAVA) io.incumbent.bench.FenceBench

.PHONY: bench-dispatch
bench-dispatch: $(BUILT) ## The dispatcher beside a loop of plain SQL, on a durable PostgreSQL. ROWS=100000 ROUNDS=3
	@exec $(TEST_JAVA) $(if $(ROWS),-Drows=$(ROWS)) $(if $(ROUNDS),-Drounds=$(ROUNDS)) io.incumbent.bench.DispatchBench

.PHONY: bench-horizon
bench-horizon: $(BUILT) ## A queue behind one busy key, under an old snapshot, and with many finished signals, beside an empty one. SIGNALS=1000000 KEPT=5000000
	@exec $(TEST_JAVA) $(if $(SIGNALS),-Dsignals=$(SIGNALS)) $(if $(KEPT),-Dkept=$(KEPT)) io.incumbent.bench.HorizonBench

.PHONY: bench-poison
bench-poison: $(BUILT) ## What signals that always fail cost the others, on a durable PostgreSQL. SECONDS=60
	@exec $(TEST_JAVA) $(if $(SECONDS),-Dseconds=$(SECONDS)) io.incumbent.bench.PoisonBench

.PHONY: bench-observe
bench-observe: $(BUILT) ## What it costs a leader to be observed by streams, pollers and scrapes, and how soon streams know of a lost leadership. SECONDS=300
	@exec $(TEST_JAVA) $(if $(SECONDS),-Dseconds=$(SECONDS)) io.incumbent.bench.ObserveBench

.PHONY: bench-load
bench-load: $(BUILT) ## Whether a leader stays one while strangers do their worst: SECONDS=60 of each. LOADS=LISTS,HALF_HEADS
	@exec $(TEST_JAVA) $(if $(SECONDS),-Dseconds=$(SECONDS)) $(if $(LOADS),-Dloads=$(LOADS)) io.incumbent.bench.LoadBench

.PHONY: bench-startup
bench-startup: $(BUILT) ## From exec to live, to a ready database, to the verified leader; with BINARY=path of the native binary, too
	@exec $(TEST_JAVA) $(if $(BINARY),-Dincumbent.binary=$(realpath $(BINARY))) io.incumbent.bench.StartupBench

PEERS = target/peers/class-path
$(PEERS): $(wildcard src/bench/peers/*)
	@mkdir -p $(@D)
	@$(MVN) -f src/bench/peers/pom.xml org.apache.maven.plugins:maven-dependency-plugin:3.8.1:build-classpath -Dmdep.outputFile=$(CURDIR)/$@
	@$(WITH_JDK) javac -d $(@D) -cp "$$(cat $@)" src/bench/peers/Peer.java || { rm $@; exit 1; }

.PHONY: bench-failover
bench-failover: $(BUILT) $(PEERS) ## How long nobody leads at a planned change and after a crash, beside Redisson and Curator. ROUNDS=12, OTHER_JAR=quarkus-run.jar of another build, BINARY=path of the native binary
	@exec $(TEST_JAVA) $(if $(ROUNDS),-Drounds=$(ROUNDS)) $(if $(BINARY),-Dincumbent.binary=$(realpath $(BINARY))) \
		$(if $(OTHER_JAR),-Dother.jar=$(realpath $(OTHER_JAR))) -Dpeers="$(CURDIR)/$(dir $(PEERS)):$$(cat $(PEERS))" io.incumbent.bench.FailoverBench

.PHONY: bench-group
bench-group: $(BUILT) ## What is promised of many that start together and of idle ones beside what is measured. IDLE_AFTER=60
	@exec $(TEST_JAVA) $(if $(IDLE_AFTER),-Didle.after=$(IDLE_AFTER)) io.incumbent.bench.GroupBench

.PHONY: bench-intake
bench-intake: $(BUILT) ## Signals per second over HTTP beside pgbench on the same server. SECONDS=4 OTHER_JAR=quarkus-run.jar of another build, BINARY=path of the native binary
	@exec $(TEST_JAVA) $(if $(OTHER_JAR),-Dother.jar=$(realpath $(OTHER_JAR))) $(if $(BINARY),-Dincumbent.binary=$(realpath $(BINARY))) io.incumbent.bench.IntakeBench $(SECONDS)

.PHONY: bench-compilers
bench-compilers: $(BUILT) ## What the second compiler of the JVM costs at a start and gives under load. SECONDS=20
	@exec $(TEST_JAVA) $(if $(SECONDS),-Dseconds=$(SECONDS)) io.incumbent.bench.CompilerBench

.PHONY: bench-clock
bench-clock: $(BUILT) ## What a question to the clock of all deadlines costs, beside System.nanoTime(). ROUNDS=9
	@exec $(TEST_JAVA) $(if $(ROUNDS),-Drounds=$(ROUNDS)) io.incumbent.bench.ClockBench

.PHONY: stress-pools
stress-pools: $(BUILT) ## 200 threads on pools of 20 and of 5, with and without connections being killed. SECONDS=60
	@for connections in 20 5; do $(MVN) surefire:test -Dincumbent.build=all $(SHOWN) -Dtest=PoolStressTest -Dincumbent.stress.seconds=$(or $(SECONDS),60) \
		-Dincumbent.stress.connections=$$connections || exit; done

.PHONY: chaos-signals
chaos-signals: $(BUILT) ## 32 senders, three instances that are killed and frozen, every policy: nothing lost or doubled. SIGNALS=10000
	@{ $(MVN) surefire:test -Dincumbent.build=all $(SHOWN) -Dtest=SignalChaosTest -Dincumbent.chaos.signals=$(or $(SIGNALS),10000); \
		echo $$? > target/chaos-status; } | grep --line-buffered -E '^chaos|Tests run|FAIL|BUILD|ERROR'; \
		exit $$(cat target/chaos-status)

.PHONY: chaos-run
chaos-run: $(BUILT) ## Three `incumbent run` that are killed, frozen, cut off and starved: their program never runs twice at a time. ROUNDS=1000 SEED=1
	@{ $(MVN) surefire:test $(SHOWN) -Dtest=RunChaosTest -Dincumbent.chaos.rounds=$(or $(ROUNDS),1000) -Dincumbent.chaos.seed=$(or $(SEED),1); \
		echo $$? > target/chaos-status; } | grep --line-buffered -E '^chaos|Tests run|FAIL|BUILD|ERROR'; \
		exit $$(cat target/chaos-status)

.PHONY: native
native: ## The native binary; needs GraalVM 25, or a container engine
	@{ $(HAS_NATIVE_IMAGE) || docker info || podman info; } >/dev/null 2>&1 \
		|| { echo "No native-image: set GRAALVM_HOME to a GraalVM or Mandrel 25, or start docker or podman." >&2; exit 1; }
	@$(WITH_JDK) mvn -B -ntp package -Dnative -DskipTests

$(BINARY_BUILT): $(PRODUCT_SOURCES)
	@$(MAKE) --no-print-directory native
	@test -e $@ || { echo "The build left no $@." >&2; exit 1; }

# The program of an earlier release, from the history of this repository.
target/released/%/bin/incumbent:
	@rm -rf target/released/$* && mkdir -p $(@D) && git archive $* pom.xml .mvn src/main deploy | tar -x -C target/released/$*
	@$(MVN) -f target/released/$*/pom.xml process-test-classes -Dmaven.test.skip -Dmdep.skip -Dspotless.check.skip -Derror-prone.checks=-XepDisableAllChecks
	@ln -s target/quarkus-app target/released/$*/lib && cp deploy/incumbent $@

.PHONY: test-upgrades
test-upgrades: $(BUILT) ## Up, back and up again with the program of an earlier release, built from the history. COMMITS=all: every release, in every way
	@$(call TEST_ANNOTATED,Tag\("upgrades"\)) && sed -n '/^Way/p' target/surefire-reports/*.UpgradeTest-output.txt

.PHONY: test-redis
test-redis: $(BUILT) ## The tests of the lease on another server, such as Valkey's: REDIS_SERVER=path
	@REDIS_SERVER="$(realpath $(REDIS_SERVER))" $(TEST_MVN) surefire:test -Dtest=RedisLeaseTest,RenewedClientTest,RedisConnectionErrorTest

# A binary that is there was built here, so it is built again if the sources have changed; BINARY is taken as it is.
.PHONY: test-native
test-native: $(BUILT) ## Processes of the native binary, built where native-image is there; else of the jar. BINARY=path TESTS=FailoverTest
	@test -n "$(BINARY)" || ! { test -e $(BINARY_BUILT) || $(HAS_NATIVE_IMAGE); } >/dev/null 2>&1 \
		|| $(MAKE) --no-print-directory $(BINARY_BUILT)
	@binary="$(BINARY)"; test -n "$$binary" || ! test -e $(BINARY_BUILT) || binary=$(BINARY_BUILT); \
		echo "Testing $${binary:-the jar, since there is no native-image}."; \
		$(TEST_MVN) surefire:test -Dtest='$(or $(TESTS),*IT)' $${binary:+-Dincumbent.binary="$$(realpath "$$binary")"}

.PHONY: format
format: ## Format all code; `make test` refuses what is not formatted
	@$(MVN) spotless:apply

.PHONY: clean
clean: ## Remove everything that was built
	@rm -rf target

# Two terminals may start it at once. Who has waited finds most of it done.
ifndef ALONE
$(BUILT): $(SOURCES)
	@ALONE=yes .mvn/alone target/builder $(MAKE) -s $@
else
$(BUILT): $(SOURCES)
	@mkdir -p $(@D) && rm -f target/build-status
	@test -f $@ && echo "Building again what has changed ..." \
		|| echo "Building, a minute or two. The first time, Maven also downloads what it needs: some minutes more."
	@$(CTRL_C_IS_NO_ERROR); \
		{ $(BUILD_MVN) process-test-classes -Dspotless.check.skip; echo $$? > target/build-status; } | .mvn/build-steps; \
		test -n "$$interrupted" || { code=$$(cat target/build-status) && test $$code -eq 0 && touch $@ || exit $$code; }
endif
