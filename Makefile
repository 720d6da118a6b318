# "make" lists the targets that have a ## comment, in the groups that ##@ starts.
.DEFAULT_GOAL := help

##@ Try and install

run: build ## start a server on http://127.0.0.1:8848 with logins off, and its data in ./data
	bin/nacre serve --auth off

demo: build ## try Nacre on a temporary cluster with sample applications
	bin/nacre demo

build: ## build bin/nacre
	scripts/setup.sh run
	@test -e bin/nacre || echo "The first build compiles SQLite and takes a few minutes."
	go build -ldflags=-w -o bin/nacre$$(go env GOEXE) .

test: ## run the tests; TESTING.md has the options
	scripts/setup.sh test
	scripts/test.sh $(if $(RACE),race,plain) $(ARGS)

PREFIX ?= /usr/local
install: bin/nacre ## install bin/nacre, man pages and the systemd unit below PREFIX (/usr/local)
	scripts/install.sh '$(DESTDIR)' '$(PREFIX)'

# Not the target build, so that "sudo make install" after "make build" needs no Go.
bin/nacre:
	$(MAKE) build

uninstall: ## remove what make install installed, not settings and data
	scripts/install.sh --remove '$(DESTDIR)' '$(PREFIX)'

clean: ## remove build output, but no data
	rm -rf bin dist .cache node_modules

help: ## list these targets
	@awk -F ':.*## ' '/^##@ / { printf "%s%s\n", gap, substr($$0, 5); gap = "\n" } /^[a-z0-9-]+:.*## / { printf "  %-16s %s\n", $$1, $$2 }' Makefile

##@ Develop

quick: ## check format and imports, and run the short tests of changed packages
	scripts/quick.sh

generate: ## regenerate protobuf code, templates and assets, which are committed
	scripts/setup.sh generate
	scripts/generate.sh

lint: ## check format and types, and lint new lines
	scripts/setup.sh lint
	scripts/lint.sh

pictures: build ## retake the pictures in docs/console from the demo; takes about a minute
	scripts/setup.sh e2e
	PICTURES=1 node_modules/.bin/playwright test -c e2e/console pictures

ci: ## run everything that must pass before a merge
	.ci/run

##@ Test one area

test-system: ## run the Go tests with real processes, MariaDB, MySQL, PostgreSQL, the previous release and the data of all releases
	scripts/setup.sh test test-system
	scripts/test.sh system $(ARGS)

e2e: build ## test the console of bin/nacre in a browser
	scripts/setup.sh e2e
	scripts/e2e.sh

sdk: build ## test bin/nacre with Nacos' SDKs, Spring, Dubbo and the AI clients
	scripts/setup.sh sdk
	scripts/sdk.sh

torture: ## test clusters under load and faults; ARGS=--help lists the options
	scripts/setup.sh torture
	go build -ldflags=-w -o bin/torture ./e2e/torture
	go build -ldflags=-w -tags failpoint -o .cache/bin/nacre-failpoint .
	bin/torture --binary .cache/bin/nacre-failpoint $(ARGS)

rehearsal: build ## test docs/production.md with real applications, as root; see e2e/rehearsal/README.md
	scripts/setup.sh rehearsal
	scripts/rehearsal.sh $(ARGS)

test-http2: ## test the HTTP/2 server with h2spec and fuzz it; FUZZTIME=10m fuzzes each target for that long
	scripts/setup.sh test-http2
	scripts/http2.sh $(FUZZTIME)

test-packages: ## test the packages and the image for this machine, as root; ENGINES=on adds Docker and Podman
	scripts/setup.sh test-packages $(if $(filter on,$(ENGINES)),compose)
	ENGINES=$(or $(ENGINES),off) OUT=.cache/packages scripts/release.sh $$(go env GOHOSTARCH)

test-chart: ## install the Helm chart in an API server of Kubernetes without nodes
	scripts/setup.sh test-chart
	packaging/test-chart.sh

smoke: build ## start bin/nacre, publish and read; also on macOS and Windows
	scripts/smoke.sh

##@ Release

dist: ## build the binaries, packages, image and chart in dist/
	scripts/setup.sh dist
	scripts/dist.sh $(ARCH)

release: ## make dist, and test the files that it made, as root; publishes nothing
	scripts/setup.sh dist test-packages release compose
	scripts/release.sh $(ARCH)

test-extended: ## run the tests that make ci leaves out, on an idle machine and as root
	$(MAKE) -k -j1 extended-timing extended-repeats extended-torture extended-sdk
	@echo "passed: limits on elapsed time, repeats on further databases and with the race detector, all rules of torture, and real SDKs in outages"

# These targets fail if a program is missing, as on a hosted runner.
extended-timing extended-repeats extended-torture extended-sdk: export CI := true

extended-timing: build
	scripts/setup.sh test test-system sdk
	scripts/test.sh timing
	NACRE_TEST_TIMING=1 scripts/sdk.sh dubbo go java rollout

extended-repeats:
	scripts/setup.sh test test-system
	scripts/test.sh repeats
	$(MAKE) rehearsal ARGS='-run Installation -storage postgres'

extended-torture:
	scripts/ci-torture.sh all

extended-sdk: build
	scripts/setup.sh sdk torture
	scripts/sdk.sh outages

soak: ## repeat make test 20 times, shuffled, with random seeds and busy processors; ARGS=-count=3 for less
	scripts/setup.sh test
	scripts/test.sh soak $(ARGS)

DURATION ?= 2h
long-run: build ## run three nodes with real applications for DURATION (2h), as root
	scripts/setup.sh rehearsal
	scripts/long-run.sh $(DURATION)

test-kubernetes: build ## follow docs/kubernetes.md in a real cluster; see e2e/kubelet/README.md
	scripts/setup.sh test-chart
	PATH="$$PWD/bin:$$PATH:$$PWD/.cache/kubernetes/bin" go test -tags kubelet ./e2e/kubelet -v -vet=off -count=1 -parallel 2 -timeout 90m $(ARGS)

test-windows: ## build bin/nacre.exe and test it under Wine
	scripts/setup.sh test-windows
	scripts/test-windows.sh $(ARGS)

vulncheck: ## look for known vulnerabilities in dependencies; needs the internet
	scripts/setup.sh run
	scripts/vulncheck.sh $(ARGS)

##@ Measure

bench: bench-features ## run bench-features, and then the Go benchmarks
	go test -run '^$$' -bench . -benchmem ./...

bench-features: build ## measure the server's CPU time for each page, API request and command; see e2e/bench/README.md
	$(if $(EARLIER),earlier=$$(scripts/earlier.sh '$(EARLIER)') &&) go run ./e2e/bench/features $(if $(EARLIER),-earlier "$$earlier") $(ARGS)

bench-peers: build ## compare bin/nacre with Nacos, r-nacos, etcd or an earlier build; see e2e/bench/README.md
	$(if $(EARLIER),earlier=$$(scripts/earlier.sh '$(EARLIER)') &&) go run ./e2e/bench -start nacre=bin/nacre $(if $(EARLIER),-start earlier="$$earlier") $(if $(NACOS),-start nacos=$(NACOS)) $(if $(RNACOS),-start r-nacos=$(RNACOS)) $(if $(ETCD),-start etcd=$(ETCD)) -json /dev/null $(ARGS)

bench-console: build ## measure the console in a browser, with 100,000 configurations and 20,000 instances
	scripts/setup.sh e2e
	NACRE_PROBE_NETWORKS=127.0.0.0/8 node_modules/.bin/playwright test -c e2e/console/bench.config.ts $(ARGS)

##@ Further steps of make ci

check-generated: generate ## fail if committed generated code is out of date
	scripts/check-generated.sh

compile-tests: ## compile all Go tests and load those of the browser, without running them
	scripts/setup.sh lint
	scripts/compile-tests.sh

ci-torture: ## cause each fault of make torture once, and check safety but not timing
	scripts/ci-torture.sh

ci-rehearsal: ## run the part of make rehearsal that tests the installation, as root
	$(MAKE) rehearsal ARGS='-run Installation'

.PHONY: run demo build test install uninstall clean help
.PHONY: quick generate lint pictures ci
.PHONY: test-system e2e sdk torture rehearsal test-http2 test-packages test-chart smoke
.PHONY: dist release test-extended extended-timing extended-repeats extended-torture extended-sdk soak long-run test-kubernetes test-windows vulncheck
.PHONY: bench bench-features bench-peers bench-console
.PHONY: check-generated compile-tests ci-torture ci-rehearsal

# Compiler flags

# Published figures are measured with all optimizations. Releases have them, too: see scripts/build.sh.
ifneq ($(filter bench% long-run,$(MAKECMDGOALS)),)
export OPTIMIZE := 1
endif

# All other targets use the same flags, so that they share the build cache. TESTING.md gives the reasons.
ifeq ($(OPTIMIZE),1)
export CGO_CFLAGS ?= -O2
else
export CGO_CFLAGS ?= -O1
no_inlining := $(foreach dir,views web/console cli,'-gcflags=github.com/nacre-server/nacre/$(dir)/...=-dwarf=false -l')
endif
late_gc := '-toolexec=env GOGC=off GOMEMLIMIT=768MiB'
export GOFLAGS := -trimpath -gcflags=all=-dwarf=false $(no_inlining) $(late_gc) $(GOFLAGS)
