---
# This scenario needs two topologies, because the role does not configure the interfaces of lab nodes (containers).
# topology.yml creates the nodes as a lab. machines/topology.yml then describes the same nodes as existing machines.
ansible:
  env:
    CLUSTER_TOPOLOGY: ${MOLECULE_SCENARIO_DIRECTORY}/machines/topology.yml
  executor:
    args:
      ansible_playbook: ["--inventory=${MOLECULE_SCENARIO_DIRECTORY}/machines/topology.yml"]
  playbooks:
    create: create.yml
    destroy: destroy.yml
