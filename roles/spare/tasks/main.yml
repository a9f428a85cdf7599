---
- name: Stop database servers and their services
  ansible.builtin.command:
    argv: [python3, -c, "{{ lookup('cluster.core.program', 'spare.stop_units') }}", "{{ __spare_units | to_json }}"]
  register: __spare_stopped
  changed_when: __spare_stopped.stdout | length > 0 # the program prints the units that it stopped
