# `make demo` and `make test` do all the set-up themselves; they only need Python 3.15 with venv.

PYTHON ?= python3
# The bundle that `make demo` analyses; any other is given as `make demo BUNDLE=/path/to/bundle.tar.bz2`.
SAMPLES := $(sort $(wildcard sample_logs/bundles/*))
SAMPLE := sample_logs/bundles/corosync3-killed-and-fenced.tar.gz
DEMO := sample_logs/ordering/late-database.tar.xz
# The other inputs of the examples in reports/.
FIRST_CASE := sample_logs/lab/service_start/unit_left_masked/webproxy-report.tar.gz
EXCERPT := sample_logs/excerpts/address-after-update.log
BUNDLE ?= $(DEMO)
OUT ?= reports/out
# PCMKLOG_CORPUS names further labelled bundles for `make test-all` and `make score`, one folder a kind.
# They are not part of the repository.
export PCMKLOG_CORPUS
# Tests start hundreds of processes, and each would compile the package anew where the shell forbids to keep bytecode.
export PYTHONDONTWRITEBYTECODE :=
# Nothing that a target analyses is worth keeping.
export PCMKLOG_NO_CACHE := 1

BIN := .venv/bin
PIP := $(BIN)/python -m pip --disable-pip-version-check --quiet install --retries 5
# uv installs in a fifth of pip's time, but does not read pip's settings.
install = $(BIN)/uv pip install --quiet --python $(BIN)/python $(1) || $(PIP) $(1)
# DuckDB plans a statement in thousands of small allocations; with jemalloc a small analysis takes a seventh less.
JEMALLOC := $(firstword $(wildcard /usr/lib/$(shell uname -m)-linux-gnu/libjemalloc.so.2 /usr/lib64/libjemalloc.so.2))
# It and DuckDB's own copy keep their freed pages and large blocks for the next analysis, which saves another 4 %.
KEEP_PAGES := dirty_decay_ms:-1,tcache_max:8388608,oversize_threshold:0
ALLOCATORS := $(if $(JEMALLOC),LD_PRELOAD=$(JEMALLOC) MALLOC_CONF=dirty_decay_ms:-1) DUCKDB_JE_MALLOC_CONF=$(KEEP_PAGES)
PYTEST := $(ALLOCATORS) $(BIN)/python -m pytest --numprocesses auto --dist loadscope --no-loadscope-reorder -rfEs

MEASUREMENT := .pytest_cache/measurement

LOWEST := .venv-lowest
# The last Python for which DuckDB 1 has a build.  The variable lets pyenv find it despite `.python-version`.
LOWEST_PYTHON ?= env PYENV_VERSION=3.14 python3.14
# Runs a program as on a processor without AVX2 and SSE4.2, where that can be emulated.
OLD_CPU := $(if $(and $(filter x86_64,$(shell uname -m)),$(shell command -v qemu-x86_64)),qemu-x86_64 -cpu kvm64)
# OPENBLAS_CORETYPE makes NumPy use the instructions of the processor that it names, also under emulation.
ifdef OPENBLAS_CORETYPE
OLD_CPU := echo "OPENBLAS_CORETYPE is set: only DuckDB is tried on an old processor." && \
    $(OLD_CPU) $(LOWEST)/bin/python -c 'import duckdb; duckdb.sql("select 1").fetchall()' || exit 2;
endif
OFFLINE_TOOLS := 'conda-pack>=0.9' 'pyelftools>=0.33'

.PHONY: lint-scripts demo test test-ci test-suite test-all select-tests lowest lint lint-code lint-types lint-rest format score lab trial golden gallery docs offline clean

demo: .venv/.installed  ## analyse a sample bundle and say where the report is
	@test -n "$(BUNDLE)" || { echo "There is no bundle in sample_logs/bundles." >&2; exit 2; }
	@$(BIN)/pcmklog analyze $(BUNDLE) --output $(OUT) || test $$? -eq 1
	@echo && echo "Open the .html file of $(OUT) in a browser to see the report."

test: .venv/.dev  ## the tests that open no store and start no process, the golden bundles, and a few commands
	$(PYTEST) --quick --ignore tests/lint

test-ci: .venv/.all  ## the selection of tests that CI runs, with a limit on their analyses
	$(PYTEST) --ci-selection

test-suite: .venv/.all  ## all tests, including the analyses, the commands, the corpus, variations, large inputs, the browser
	$(PYTEST)

test-all: test-suite  ## the whole suite, and `lowest` if Python 3.14 is installed
	@if $(LOWEST_PYTHON) -c '' 2>/dev/null; then $(MAKE) --no-print-directory lowest; \
	else echo "make lowest is skipped, because Python 3.14 is not installed." >&2; fi

select-tests: .venv/.all  ## measure the whole suite, and renew the selection of CI
	rm -rf $(MEASUREMENT)
	hook=$$(echo .venv/lib/python3.*/site-packages)/sitecustomize.py; trap 'rm $$hook' EXIT; \
	cp tools/select_tests/probe.py $$hook && $(PYTEST) --require-tools -p tools.select_tests.plugin --measure-into=$(MEASUREMENT)
	$(BIN)/python -m tools.select_tests $(MEASUREMENT)

lowest: .venv/.dev  ## the lowest versions of Python and all dependencies, DuckDB 1 among them, give the same reports
	@$(LOWEST_PYTHON) -m venv --without-pip --clear $(LOWEST)
	@$(BIN)/uv pip install --quiet --python $(LOWEST)/bin/python --resolution lowest-direct .
	@for bundle in $(filter-out $(SAMPLE),$(SAMPLES)); do \
	    $(LOWEST)/bin/pcmklog analyze $$bundle --quiet --format json --output $(LOWEST)/out || test $$? -eq 1 || exit 2; \
	done
	@# Last, when the bytecode and the catalogue are compiled: under emulation that would take most of the time.
	@$(OLD_CPU) $(LOWEST)/bin/python $(LOWEST)/bin/pcmklog analyze $(SAMPLE) --quiet --format json --format html --format png --output $(LOWEST)/out || test $$? -eq 1
	@$(BIN)/python -m tools.golden $(LOWEST)/out
	@rm -rf $(LOWEST)

lint: lint-code  ## style, types, the order of imports, wording, and the files of the repository
	$(BIN)/python -m pytest tests/lint

lint-code: .venv/.dev
	@$(MAKE) --no-print-directory --jobs 2 lint-types lint-rest lint-scripts

lint-types:
	$(BIN)/mypy

lint-scripts: tools/scripts/node_modules
	npm --prefix tools/scripts run --silent lint

tools/scripts/node_modules: tools/scripts/package-lock.json
	npm --prefix tools/scripts ci --ignore-scripts --no-audit --no-fund

lint-rest:
	$(BIN)/ruff check .
	$(BIN)/ruff format --check .
	$(BIN)/lint-imports

format: .venv/.dev  ## what ruff can put right by itself
	$(BIN)/ruff check --fix-only .
	$(BIN)/ruff format .

score: .venv/.dev  ## the answers on the lab's cases, the blind rounds, and the codes on PCMKLOG_CORPUS if it is set
	$(BIN)/python -m tools.score answers sample_logs/lab || test $$? -eq 1
	$(BIN)/python -m tools.score rounds sample_logs/lab
	$(if $(PCMKLOG_CORPUS),$(BIN)/python -m tests.corpus $(PCMKLOG_CORPUS))

lab: .venv/.installed  ## play a scenario on a real cluster and analyse its bundle: make lab SCENARIO=NAME; needs root
	@test -n "$(SCENARIO)" || { echo "Name a scenario of tools/lab/scenarios: make lab SCENARIO=example_forgotten_ban" >&2; exit 2; }
	$(BIN)/python -m tools.lab run $(SCENARIO) --analyze

trial: .venv/.installed  ## random faults against a recorded truth: make trial SEED=7 MINUTES=30 [GUESTS=1] [DATABASE=pgsql] [ADVICE=1]; needs root
	@test -n "$(SEED)" || { echo "Name a seed: make trial SEED=7 MINUTES=30" >&2; exit 2; }
	$(BIN)/python -m tools.lab trial $(SEED) --check $(if $(MINUTES),--minutes $(MINUTES)) $(if $(GUESTS),--guests) $(if $(DATABASE),--database $(DATABASE)) $(if $(ADVICE),--advice) $(if $(FAULTS),--faults $(FAULTS))

golden: .venv/.installed  ## write tests/golden/ and the examples in reports/ anew; the diff is what gets reviewed
	@for bundle in $(SAMPLES); do \
	    $(BIN)/pcmklog analyze $$bundle --quiet --format md --format json --output $(OUT)/golden || test $$? -eq 1 || exit 2; \
	done
	@$(BIN)/python -m tools.golden --update $(OUT)/golden && rm -r $(OUT)/golden
	@for bundle in $(DEMO) $(FIRST_CASE); do \
	    $(BIN)/pcmklog analyze $$bundle --quiet --format html --format postmortem --output $(OUT)/examples || test $$? -eq 1 || exit 2; \
	done
	@$(BIN)/pcmklog analyze $(EXCERPT) --quiet --format postmortem --output $(OUT)/examples || test $$? -eq 1
	@# Written directly to reports/, each example would leave a kept copy of the committed one.
	@cp $(OUT)/examples/*.html $(OUT)/examples/*.md reports && rm -r $(OUT)/examples
	@$(BIN)/pcmklog timeline $(SAMPLE) --quiet --width 150 \
	    --around 07:00:05 --within 7s --min-severity warning > tests/golden/corosync3-killed-and-fenced.timeline.txt

gallery: .venv/.dev  ## make the pictures of the README anew from the pages in reports/; needs chromium
	$(BIN)/python -m tools.gallery

docs: .venv/.dev  ## write the pages that are made from the rules: docs/reference/rule-index.md, docs/contribute/faults.md; and the JSON Schema of the report
	$(BIN)/python -m tools.docs

offline: .venv/.installed  ## build dist/pcmklog-*.tar.gz, which runs without Python or a network; needs micromamba; RENEW=1 pins the newest versions
	@$(PIP) $(OFFLINE_TOOLS)
	$(BIN)/python -m tools.offline $(if $(RENEW),--renew) dist

clean:  ## remove what the other targets made
	rm -rf .venv dist $(LOWEST) $(OUT) .pytest_cache .mypy_cache .ruff_cache .import_linter_cache .hypothesis

$(BIN)/python:
	@$(PYTHON) -c 'import sys; sys.exit(sys.version_info < (3, 14))' || { echo "pcmklog needs Python 3.14 or newer; make PYTHON=..." >&2; exit 2; }
	@echo "Setting up .venv, which takes up to a minute the first time ..."
	@$(PYTHON) -m venv .venv

# Editable: a change of the code needs no new installation, a change of the dependencies does.
.venv/.installed: pyproject.toml | $(BIN)/python
	@$(PIP) --editable .
	@touch $@

.venv/.dev: pyproject.toml | $(BIN)/python
	@$(PIP) uv
	@$(call install,--editable '.[dev]')
	@touch .venv/.installed $@

.venv/.all: .venv/.dev
	@$(call install,--no-deps 'timesketch>=20261014') # a server, of which a slow test needs what checks an upload
	@touch $@
