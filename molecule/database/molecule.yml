---
# Tests several roles in one lab. `make test` runs this scenario instead of the scenarios that side_effect.yml imports.
ansible:
  playbooks:
    prepare: ../grafana/repository.yml
    converge: ../shared/site.yml

verifier:
  directory: ../../tests/testinfra
