---
# `cluster up` has filled the directory with the packages of the bundle.
- name: Make the bundle the only source of packages, or undo that
  cluster.core.managed_files:
    files:
      - path: /etc/apt/apt.conf.d/99cluster-bundle
        state: "{{ base_bundle | ternary('present', 'absent') }}"
        content: |
          // Written by cluster, because the topology has `system.bundle`.
          Dir::Etc::SourceList "/var/lib/cluster-bundle/sources.list";
          Dir::Etc::SourceParts "-";
          APT::Get::List-Cleanup "false";
      - path: /var/lib/cluster-bundle/.removed-by-cluster-down
        state: "{{ base_bundle | ternary('present', 'absent') }}"
        content: ""

- name: Delete the packages of a bundle that is no longer used
  ansible.builtin.file:
    path: /var/lib/cluster-bundle
    state: absent
  when: not base_bundle
