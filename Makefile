# `make up` creates and verifies the lab, and `make test` tests the checkout. Each installs what it needs.
.PHONY: setup forecasts proofs up down lint unit molecule e2e conformance test test-release test-long test-all defects audit bench drill drill-roles docs
.DEFAULT_GOAL := help

CLUSTER ?= inventories/lab
BIN := .venv/bin
export PATH := $(CURDIR)/$(BIN):$(PATH)
unexport PYTHONDONTWRITEBYTECODE # otherwise each process compiles all of Ansible

help:
	@echo "make up           create and verify the lab cluster"
	@echo "make down         remove the lab cluster"
	@echo "make test         run lint, unit tests, the core labs, and the groups of tests whose files changed"
	@echo "make test-release run every example and each fault once, for a night; it continues after an interruption"
	@echo "make test-long    run the other groups: random drills, repetitions and variants"
	@echo "make test-all     run both. GROUP=NAME runs one group"
	@echo "make conformance  run the conformance suite on another system: IMAGE=ubuntu:24.04 RELEASE=noble"
	@echo "make audit        run security auditors, and search for leaked secrets"
	@echo "make bench        measure set-up and outages on an idle machine, and write the page of figures"
	@echo "make defects      check whether the tests catch planted defects"
	@echo "also: setup lint unit molecule e2e drill drill-roles docs"

setup:
	@scripts/setup

forecasts: # optional packages for `cluster forecast`
	@scripts/setup forecast

proofs: # also the browser for the test of the status page, and load generators
	@scripts/setup forecast browser load

up: setup
	@$(BIN)/cluster up $(CLUSTER)

down: setup
	@$(BIN)/cluster down $(CLUSTER) --yes

lint: forecasts # as in `make test`; the packages change what mypy infers
	@scripts/lint

unit: forecasts
	@$(BIN)/pytest -q -n auto tests/unit tests/golden

molecule e2e: setup
	@scripts/test $@

conformance: setup # without the runner, so that no pass is recorded
	@$(BIN)/pytest -v -rs tests/conformance $(IMAGE:%=--image %) $(RELEASE:%=--release %) $(EXAMPLE:%=--example %)

test: setup
	@scripts/test $(BUDGET:%=--budget %)

test-release test-long test-all: setup
	@set -f; scripts/test $(or $(GROUP),--run $(@:test-%=%))

defects: proofs
	@$(BIN)/python -m tests.defects $(GROUP)

drill: setup
	@scripts/test $(or $(DRILLS:%=drill/%),drill)

drill-roles: setup
	@scripts/test drill-role

audit: setup
	@scripts/audit

bench: setup
	@set -f; $(BIN)/python -m $(if $(GROUP),tests.bench.figures $(GROUP),tests.bench.run)

docs: setup
	@$(BIN)/python -m cluster_cli.commands.reference
	@$(BIN)/python -m tests.runner.table
	@$(BIN)/python -m tests.unit.docs.pictures
	@$(BIN)/python -m tests.unit.docs.ports
