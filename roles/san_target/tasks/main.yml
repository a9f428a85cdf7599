---
- name: Install the target's tools
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'san_target') }}"

- name: Create the files of the LUNs
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'san.target') }}"
    arguments: ["{{ 'look' if ansible_check_mode else 'create' }}", "{{ __san_target_folder }}", "{{ san_target_luns | to_json }}"]
    output_as_report: true

- name: Write the configuration
  cluster.core.managed_files:
    files:
      - path: "{{ __san_target_config }}"
        content: "{{ lookup('cluster.core.template', 'saveconfig.json.j2') }}"
        mode: '0600'
        secret: true

- name: Run the target
  cluster.core.service_config:
    service: rtslib-fb-targetctl
    restart_config: ["{{ __san_target_config }}"] # the initiators wait, and log in again
    reload: false
    healthy: "{{ __san_target_healthy }}"
