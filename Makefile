# The recipes are in scripts/. They find JDK 25 and Maven through .mvn/with-jdk, so nothing needs to be exported.
# Use only what GNU Make 3.81 supports, because macOS ships that version.
.DEFAULT_GOAL := help
MAKEFLAGS += --no-builtin-rules
# All targets write to the same directory, and a target's prerequisite checks must run before its build.
.NOTPARALLEL:

VERSION := $(shell . scripts/common.sh && project_version)
PREFIX = /usr/local
SUITE = main
BUILT := target/built
NATIVE_BINARY := target/incumbent-$(VERSION)-runner

# Dockerfile.multistage is the one list of the application's build inputs. Directories are prerequisites too, so that
# deleting a file triggers a rebuild.
APPLICATION_INPUTS := $(shell sed -n 's|^COPY \([^-][^ ]*\) /build/.*|\1|p' src/main/docker/Dockerfile.multistage)
SOURCES := $(shell find $(APPLICATION_INPUTS) src clients/java/client/src/main -path src/main/web -prune -o -print)

BENCH_VARIABLES := BINARY CHANGES ENTRY FAULTS GROUPS KEPT LOADS OTHER_BINARY OTHER_JAR POLICY ROUNDS \
	ROUTING SECONDS SIGNALS
BENCH_ARGUMENTS = $(foreach variable,$(BENCH_VARIABLES),$(if $($(variable)),'$(variable)=$($(variable))'))

.PHONY: $(shell sed -n 's|^\([a-z-]*\):.*|\1|p' Makefile)

help: ## List the targets
	@awk -F':.*## ' '/^##### / { print "\n" substr($$0, 7) } \
		/^[a-z-]+:.*## / { printf "  make %-16s %s\n", $$1, $$2 }' Makefile

##### Running
demo: require-demo $(BUILT) ## Run three instances on embedded stores. INSTANCES=5 TTL=3s DEMO_SECONDS=30 FIRST_PORT=20000
	@exec scripts/run-class io.incumbent.demo.Demo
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

##### Testing
check: ## Check the formatting, run Error Prone on changed files, and run the tests that need no server
	@scripts/test check
test: require-$(SUITE) $(BUILT) ## Run the main test suite, or another SUITE= from docs/maintaining.md. TESTS= BINARY= SLICE=
	@scripts/test $(SUITE)
simulate: $(BUILT) ## Replay a simulation with its trace, or run many. SCENARIO= SEED=42 WORLDS=200000 VARIANT=
	@$(if $(SEED)$(WORLDS),,$(error Specify a seed, for example: make simulate SEED=42))
	@exec scripts/run-class io.incumbent.election.simulation.Replay
chaos-signals: $(BUILT) ## Verify that faults lose no signal. SIGNALS=10000 LEASE_STORE=redis|postgresql|switch
	@scripts/test chaos-signals
chaos-run: $(BUILT) ## Inject faults. MODE=daemon|cron|crontab|sessions|outages|zones|hosts OUTAGE= POOLER= ROUNDS= SEED=
	@scripts/test chaos-run
bench: $(if $(NAME),$(BUILT)) ## Run a benchmark, such as NAME=failover. Without NAME, list the benchmarks
	@exec scripts/bench '$(NAME)' $(BENCH_ARGUMENTS)

##### Maintenance
format: ## Format the Java sources
	@. scripts/common.sh && maven -ntp spotless:apply && maven -ntp -f clients/java/pom.xml spotless:apply
lint: ## Lint the shell scripts, the workflows, the web UI, and the Python and Go code
	@scripts/lint
web: ## Rebuild the web UI from src/main/web. The result is committed, so that other builds need no Node.js
	@cd src/main/web && npm ci --silent && npm run --silent build
generate: $(BUILT) ## Regenerate the references for settings and commands, the chart's derived files and the SQL scripts
	@exec scripts/run-class io.incumbent.chart.ChartDocuments
	@exec scripts/run-class io.incumbent.documentation.ConfigDocs
	@exec scripts/run-class io.incumbent.cli.syntax.CliReference
	@exec scripts/run-class io.incumbent.platform.database.schema.SchemaScripts
record-release: $(BUILT) ## Record the current interfaces as the compatibility baseline. Requires Python and Go
	@exec scripts/run-class io.incumbent.compatibility.RecordRelease
clean: ## Remove all build output
	@rm -rf target clients/java/target clients/java/*/target examples/quarkus/target

# The remaining rules are prerequisites of the targets above.
require-%:
	@exec scripts/require $*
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
