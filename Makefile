# The recipes are in scripts/. They find JDK 25 and Maven through .mvn/with-jdk, so nothing needs to be exported.
# Use only what GNU Make 3.81 supports, because macOS ships that version.
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules
# All targets write to the same directory, and a target's prerequisite checks must run before its build.
.NOTPARALLEL:

VERSION := $(shell . scripts/common.sh && project_version)
PREFIX = /usr/local
BUILT := target/built
NATIVE_BINARY := target/incumbent-$(VERSION)-runner

# Dockerfile.multistage is the one list of the application's build inputs. Directories are prerequisites too, so that
# deleting a file triggers a rebuild.
APPLICATION_INPUTS := $(shell sed -n 's|^COPY \([^-][^ ]*\) /build/.*|\1|p' src/main/docker/Dockerfile.multistage)
SOURCES := $(shell find $(APPLICATION_INPUTS) src clients/java/client/src/main -path src/main/web -prune -o -print)

BENCHMARKS := $(shell sed -n 's|^\([a-z]*\)  *[A-Za-z]*Bench .*|\1|p' scripts/bench)
BENCH_VARIABLES := BINARY CHANGES ENTRY FAULTS GROUPS KEPT LOADS OTHER_BINARY OTHER_JAR POLICY ROUNDS \
	ROUTING SECONDS SIGNALS
BENCH_ARGUMENTS = $(foreach variable,$(BENCH_VARIABLES),$(if $($(variable)),'$(variable)=$($(variable))'))

LIST_TARGETS = awk -F':.*\#\# ' '/^[a-z-]+:.*\#\# / { printf "  make %-16s %s\n", $$1, $$2 }' Makefile
.PHONY: $(shell sed -n 's|^\([a-z-]*\):.*|\1|p' Makefile) $(BENCHMARKS:%=bench-%)

help: ## List the most common targets
	@$(LIST_TARGETS) | grep -E '^  make (demo|dev|stores|run|install|image-native|test|help-all) '
help-all: ## List all targets
	@$(LIST_TARGETS)

##### Running
demo: demo-check $(BUILT) ## Run three instances on embedded stores. INSTANCES=5 TTL=3s DEMO_SECONDS=30 FIRST_PORT=20000
	@exec scripts/run-class io.incumbent.demo.Demo
demo-check:
	@exec scripts/check-demo
dev: ## Run one instance in Quarkus development mode, with live reload. It starts the stores that are not configured
	@. scripts/common.sh && require_writable_target && exec .mvn/with-jdk mvn quarkus:dev
stores: $(BUILT) ## Run PostgreSQL and Redis on their default ports until you press Ctrl-C
	@exec scripts/run-class io.incumbent.demo.Stores
# dash would drop the variables that have a dot in their names.
run: SHELL := $(shell command -v bash || echo /bin/sh)
run: $(BUILT) ## Run one instance, configured by INCUMBENT_* variables. PROGRAM='python3 bot.py' runs on the leader
	@exec $(SHELL) scripts/run $(if $(PROGRAM),run -- $(PROGRAM))

##### Packaging
native: ## Build the native binary with GraalVM 25, Mandrel 25 or a container engine
	@scripts/build-native $(APPLICATION_INPUTS)
image-native: ## Build the native image, incumbent:native. TAG= ENGINE=podman BINARY=path LIBRARIES_IMAGE= SOURCE=
	@scripts/build-image native
image: $(BUILT) ## Build the JVM image, incumbent:jvm. TAG= ENGINE=podman JVM_IMAGE=eclipse-temurin:25-jre SOURCE=
	@scripts/build-image jvm
dist: $(if $(BINARY),,$(BUILT)) ## Build target/incumbent-VERSION.tar.gz. With BINARY=path it needs no Java
	@scripts/dist
client-packages: ## Build the clients' packages for Maven Central and PyPI. SOURCE=repository-url OUTPUT=directory
	@scripts/package-clients
install: dist ## Install the incumbent command. PREFIX=/usr/local DESTDIR= BINARY=path
	@PREFIX="$(PREFIX)" scripts/install target/incumbent-$(VERSION)

##### Testing. TESTS=FailoverTest selects tests, BINARY=path tests that binary, and SLICE=7 or all overrides .ci/slice.
check: ## Check the formatting, run Error Prone on changed files, and run the tests that need no server
	@scripts/test check
test: $(BUILT) ## Run the main test suite
	@scripts/test main
test-extended: $(BUILT) ## Run the slow tests that make test leaves out
	@scripts/test extended
test-all: check $(BUILT) ## Run make check, make test and make test-extended, with every seeded search in full
	@SLICE=all scripts/test all
test-repeat: $(BUILT) ## Look for flaky tests: repeat TESTS beside starting processes until one fails. ROUNDS=20
	@scripts/test repeat
test-release: ## Run the release tests: mvn verify, other third-party versions, packages, older upgrades and Patroni
	@scripts/test-release
test-native: $(BUILT) ## Run all process tests against the native binary, building it if necessary
	@scripts/test native
test-root: $(BUILT) ## Run the tests that need root, through sudo. The other suites skip them unless you are root
	@scripts/test root
test-smoke: $(BUILT) ## Run the smoke test on archives, binaries and images. ARTIFACTS='incumbent:native app.tar.gz'
	@scripts/test smoke
test-programs: $(BUILT) ## Test with poolers, HAProxy, nginx, Prometheus and the examples; skips what is not installed
	@scripts/test programs
test-clients: $(BUILT) ## Build and test the Java client, its Quarkus and Spring Boot modules, and the Quarkus example
	@scripts/test clients
test-packages: $(BUILT) ## Build the clients' packages, and run the first example of each README from its package
	@scripts/test packages
test-socket-io: $(BUILT) ## Test step-downs under load with Express and socket.io behind the proxy. Requires Node.js
	@scripts/test socket-io
test-patroni: $(BUILT) ## Partition the zone of both primaries, under Patroni and Sentinel. Uses sudo
	@scripts/test patroni
test-browser: $(BUILT) ## Test the web UI in Chromium. CHROMIUM=path SHOTS=directory
	@scripts/test browser
test-upgrades: $(BUILT) ## Test upgrades from earlier releases, and the rollback to the latest one
	@scripts/test upgrades
test-redis: $(BUILT) ## Test the lease on another server, such as Valkey. REDIS_SERVER=path
	@scripts/test redis
test-platforms: $(BUILT) ## Test other versions of the stores and proxies, and Firefox. PLATFORMS='redis-8 firefox'
	@scripts/test-platforms
test-images: require-image-tools $(BUILT) ## Test the Dockerfiles and Compose files with Podman, as root
	@scripts/test images
test-guides: $(BUILT) ## Follow the guides on systemd hosts in Podman containers, as root. BINARY=path
	@scripts/test guides
test-chart: require-helm $(BUILT) ## Test the Helm chart without a cluster. HELM=path
	@scripts/test chart
test-kube: require-cluster $(BUILT) ## Test the chart on the cluster in KUBECONFIG. INCUMBENT_NATIVE_IMAGE= EXAMPLE_IMAGE= ROUNDS=1
	@scripts/test kube
test-kube-extended: require-cluster $(BUILT) ## Test Node-RED and adoption, and compare with a plain Deployment. INCUMBENT_NATIVE_IMAGE= HELM= ROUNDS=1
	@scripts/test kube-extended
require-%:
	@scripts/require $*

##### Long-running tests and benchmarks
simulate: $(BUILT) ## Replay a simulation with its trace, or run many. SCENARIO= SEED=42 WORLDS=200000 VARIANT=
	@$(if $(SEED)$(WORLDS),,$(error Specify a seed, for example: make simulate SEED=42))
	@exec scripts/run-class io.incumbent.election.simulation.Replay
stress-pools: $(BUILT) ## Run 200 threads against small pools while connections are killed. SECONDS=60
	@scripts/test stress-pools $(SECONDS)
chaos-signals: $(BUILT) ## Verify that faults lose no signal. SIGNALS=10000 LEASE_STORE=redis|postgresql|switch
	@scripts/test chaos-signals
chaos-run: $(BUILT) ## Run work under faults. MODE=daemon|cron|sessions|outages|zones|hosts OUTAGE= POOLER= ROUNDS= SEED=
	@scripts/test chaos-run
chaos-kube: require-cluster $(BUILT) ## Verify that no webhook is lost during failovers on Kubernetes. EVENTS=10000
	@scripts/test chaos-kube
bench: $(if $(NAME),$(BUILT)) ## Run a benchmark, such as NAME=failover. Without NAME, list the benchmarks
	@exec scripts/bench '$(NAME)' $(BENCH_ARGUMENTS)
$(BENCHMARKS:%=bench-%): bench-%: $(BUILT)
	@exec scripts/bench $* $(BENCH_ARGUMENTS)

##### Maintenance
format: ## Format the Java sources
	@. scripts/common.sh && maven -ntp spotless:apply && maven -ntp -f clients/java/pom.xml spotless:apply
lint: ## Lint the shell scripts, the workflows, the web UI, and the Python and Go code
	@scripts/lint
web: ## Rebuild the web UI from src/main/web. The result is committed, so that other builds need no Node.js
	@cd src/main/web && npm ci --silent && npm run --silent build
config-docs: chart-docs ## Regenerate the key list, the configuration reference and the chart's schema
	@exec scripts/run-class io.incumbent.documentation.ConfigDocs
chart-docs: $(BUILT) ## Regenerate the chart's schema, its provider list, and its alerts and dashboard
	@exec scripts/run-class io.incumbent.chart.ChartDocuments
cli-docs: $(BUILT) ## Regenerate docs/reference/cli.md from the help text of the commands
	@exec scripts/run-class io.incumbent.cli.syntax.CliReference
schema-scripts: $(BUILT) ## Regenerate the lists of tables in the SQL scripts from the migrations and grants.sql
	@exec scripts/run-class io.incumbent.platform.database.schema.SchemaScripts
record-release: $(BUILT) ## Add the current interfaces to the compatibility baseline. Requires Python and Go
	@exec scripts/run-class io.incumbent.compatibility.RecordRelease
clean: ## Remove all build output
	@rm -rf target clients/java/target clients/java/*/target examples/quarkus/target

##### Files
$(NATIVE_BINARY): $(shell find $(APPLICATION_INPUTS))
	@scripts/build-native $(APPLICATION_INPUTS)
target/released/%/bin/incumbent:
	@scripts/build-release $*

# Two terminals may start a build at once. After taking the lock, make checks again whether it is still necessary.
$(BUILT): $(SOURCES)
ifdef BUILD_LOCK_HELD
	@exec scripts/build $@
else
	@BUILD_LOCK_HELD=yes scripts/with-lock target/builder $(MAKE) -s $@
endif
