# `make up` creates and verifies the lab, and `make test` runs all tests. Each installs what it needs.
.PHONY: setup forecasts proofs up down lint unit molecule e2e test defects audit bench drill drill-roles docs
.DEFAULT_GOAL := help

CLUSTER ?= inventories/lab
DRILLS ?= full_template parallel_stages up faults drills drills_mysql drills_replication drills_shipping disk_drills killed_drills machine_drills random_drills recovery existing_services existing_servers adopt logins drains node_kinds database_changes stopped_lab listed_machines first_release second_release shop php ansible_versions nginx configurations access coordination caches shares nfs_kerberos tls traffic logs firewall databases databases_mysql existing_databases release_upgrade delayed standby sites mixed_sites cache_sites share_sites backup backup_mysql backup_mysql_replication backup_replication backup_s3 monitoring alerts own_alerts repositories names playbooks
BIN := .venv/bin
export PATH := $(CURDIR)/$(BIN):$(PATH)
unexport PYTHONDONTWRITEBYTECODE # otherwise each process compiles all of Ansible

help:
	@echo "make up           create and verify the lab cluster"
	@echo "make down         remove the lab cluster"
	@echo "make test         run lint, unit tests, molecule and end-to-end tests"
	@echo "make audit        run security auditors, and search for leaked secrets"
	@echo "make bench        compare with a shell script, pyinfra and ansible-playbook"
	@echo "make drill        run all faults of databases, backups, logs and alerts, for hours"
	@echo "make drill-roles  test every role in its own lab, with all faults"
	@echo "make defects      check whether the tests catch planted defects"
	@echo "also: setup lint unit molecule e2e docs"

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

lint: setup
	@scripts/lint

unit: forecasts
	@$(BIN)/pytest -q -n auto tests/unit tests/golden

molecule: setup
	@scripts/molecule

e2e: proofs
	@scripts/e2e

test: setup
	@$(BIN)/python scripts/long_slices scripts/test

defects: proofs
	@$(BIN)/python -m tests.defects $(GROUP)

drill: proofs
	@scripts/setup-audit
	@CLUSTER_DRILL=1 $(BIN)/pytest -v -s $(DRILLS:%=tests/e2e/test_%.py)

drill-roles: setup
	@CLUSTER_DRILL=1 scripts/molecule

audit: setup
	@scripts/audit

bench: setup
	@scripts/bench

docs: setup
	@$(BIN)/python -m cluster_cli.commands.reference
