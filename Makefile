.DEFAULT_GOAL := help
# The same flags in all targets, so that they share the build cache.
export GOFLAGS := -trimpath $(GOFLAGS)

.PHONY: help quick generate build install uninstall dist test-packages test-chart run test test-mysql test-http2 race lint e2e sdk torture bench bench-peers bench-console clean

help: ## list these targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

quick: ## check format and imports, and run the short tests of changed packages
	scripts/quick.sh

generate: ## regenerate protobuf code, templates and assets, which are committed
	scripts/setup.sh generate
	scripts/generate.sh

build: ## build bin/nacre
	scripts/setup.sh run
	go build -o bin/nacre .

# Not the target build, so that "sudo make install" after "make build" needs no Go.
bin/nacre:
	$(MAKE) build

PREFIX ?= /usr/local
install: bin/nacre ## install bin/nacre, man pages, completions and the systemd unit below PREFIX (/usr/local)
	scripts/install.sh '$(DESTDIR)' '$(PREFIX)'

uninstall: ## remove what make install installed, not settings and data
	scripts/install.sh --remove '$(DESTDIR)' '$(PREFIX)'

dist: ## build the release files of this commit in dist/: static binaries, deb, rpm, SBOM and checksums
	scripts/setup.sh dist
	scripts/dist.sh $(ARCH)

test-packages: ## build, install, upgrade and remove the packages on this machine, as root
	scripts/setup.sh test-packages
	packaging/test.sh

test-chart: ## install the Helm chart in an API server of Kubernetes without nodes
	scripts/setup.sh test-chart
	packaging/test-chart.sh

run: ## start a server on http://127.0.0.1:8848 with its data in ./data
	scripts/setup.sh run
	go run . serve

# Packages with concurrency, which are also tested with the race detector and failpoints. The slowest come first, so that none runs alone at the end.
RACY := ./server/edge/rpc/... ./server/storage/consensus ./server/storage/sqlite ./server/domain/naming ./server/domain/auth/... ./web/httpconn ./app ./server/telemetry/audit ./server/domain/draft ./server/domain/lock ./server/domain/probe ./server/base/failpoint \
	./server/base/event ./server/telemetry/feed ./server/base/journal ./server/domain/config/... ./server/domain/namespace ./server/cluster/distro ./server/base/fuzzy ./web ./web/feedws ./web/longpoll ./web/api/v1
LONG := ./app/servertest ./server/storage/... ./e2e/crash ./server/storage/consensus ./web/console ./e2e/fleet ./server/edge/rpc

test: ## run all Go tests, those of concurrent packages also with the race detector
	scripts/setup.sh test
	scripts/gotest.sh -race -short -tags failpoint -timeout 20m $(RACY)
	scripts/gotest.sh -timeout 20m $(LONG) ./...

# ALONE are the tests of package servertest with standalone servers. Tests with clusters select their storage themselves.
ALONE := Everything|Import|TenThousand|LocksSurvive

# ONLY_MARIADB are slow storage tests that hardly depend on the database, so they run on MariaDB only.
ONLY_MARIADB := Killed|Paused|Large|Packet|ReadOnly|StatementCount|FewBytes|LockedByIndex|EveryVersion|SQLiteMatches|MemoryMatches

test-mysql: ## test protocols and storage on MariaDB (or the server named by NACRE_TEST_MYSQLD), and storage on MySQL
	scripts/setup.sh test
	NACRE_TEST_STORAGE=mysql scripts/gotest.sh -count=1 -timeout 10m ./web/api/... ./server/edge/rpc ./e2e/golden ./e2e/goldengrpc
	NACRE_TEST_STORAGE=mysql scripts/gotest.sh -count=1 -timeout 10m -run '$(ALONE)' ./app/servertest
	@rm -f .cache/mysql-skipped.txt; if mysqld=$$(scripts/mysqld.sh); then \
		NACRE_TEST_MYSQLD=$$mysqld scripts/gotest.sh -count=1 -timeout 10m -short -skip '$(ONLY_MARIADB)' ./server/storage/storetest; \
	else echo "SKIPPED the store was not tested on MySQL: scripts/setup.sh found no mysqld and no micromamba" | tee .cache/mysql-skipped.txt; fi

test-http2: ## test the HTTP/2 server with h2spec and fuzz it; FUZZTIME=10m fuzzes each target for that long
	scripts/setup.sh test-http2
	scripts/http2.sh $(FUZZTIME)

race: ## run all Go tests with the race detector
	scripts/setup.sh test
	scripts/gotest.sh -race -timeout 40m ./...

lint: ## check format, types and imports, and lint new lines
	scripts/setup.sh run
	scripts/lint.sh

e2e: build ## test the console of bin/nacre in a browser
	scripts/setup.sh e2e
	scripts/e2e.sh

sdk: build ## test bin/nacre with the SDKs of Java, Go, Python and Node, and with Spring and Dubbo
	scripts/setup.sh sdk
	scripts/sdk.sh

torture: ## test clusters under load and faults; ARGS=--help lists the options
	scripts/setup.sh torture
	go build -o bin/torture ./e2e/torture
	bin/torture $(ARGS)

bench: ## run the Go benchmarks
	scripts/setup.sh run
	go test -run '^$$' -bench . -benchmem ./...

bench-peers: build ## compare bin/nacre with r-nacos and etcd, whose binaries RNACOS and ETCD name; ARGS='-scenario mixed -rounds 1' for less
	go run ./e2e/bench -start nacre=bin/nacre $(if $(RNACOS),-start r-nacos=$(RNACOS)) $(if $(ETCD),-start etcd=$(ETCD)) -json /dev/null $(ARGS)

bench-console: build ## measure the console in a browser, with 100,000 configurations and 20,000 instances
	scripts/setup.sh e2e
	NACRE_PROBE_NETWORKS=127.0.0.0/8 node_modules/.bin/playwright test -c e2e/console/bench.config.ts $(ARGS)

clean: ## remove build output, but no data
	rm -rf bin dist .cache node_modules
