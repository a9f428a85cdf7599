---
# The common settings of all scenarios. The molecule.yml of a scenario replaces some of them.
prerun: false

driver:
  name: default

dependency:
  name: galaxy
  enabled: false

ansible:
  env:
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    CLUSTER_TOPOLOGY: ${MOLECULE_SCENARIO_DIRECTORY}/topology.yml
  executor:
    args:
      # Use the same inventory as `cluster up`. With this inventory, host keys are checked too.
      ansible_playbook: ["--inventory=${MOLECULE_SCENARIO_DIRECTORY}/topology.yml"]
  playbooks:
    create: ../shared/create.yml
    converge: ../shared/converge.yml
    destroy: ../shared/destroy.yml

verifier:
  name: testinfra
  directory: ../../tests/testinfra/${MOLECULE_SCENARIO_NAME}
  options:
    import-mode: prepend # the tests import modules from the directory of conftest.py

scenario:
  # The sequence does not begin with `destroy`, because scripts/test removes the nodes of an aborted run.
  test_sequence: [create, prepare, converge, idempotence, side_effect, verify, destroy]
  create_sequence: [create, prepare]
  converge_sequence: [create, prepare, converge]
  destroy_sequence: [destroy]
