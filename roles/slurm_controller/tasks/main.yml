---
- name: Install the controller
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'slurm_controller', *(['slurm_controller/rest'] if slurm_controller_rest else [])) }}

- name: Write the configuration and the units
  cluster.core.managed_files:
    files: "{{ __slurm_controller_files }}"

# If both started at once, they would both create the tables, and wait for each other.
- name: Run the first controller
  ansible.builtin.import_tasks: daemons.yml
  when: slurm_controller_is_first

- name: Run the second controller
  ansible.builtin.import_tasks: daemons.yml
  when: not slurm_controller_is_first

- name: Run the REST API
  cluster.core.service_config:
    service: slurmrestd
    restart_config: [/etc/slurm/slurm.conf, /etc/systemd/system/slurmrestd.service.d]
    reload: false
    healthy: bash -c 'true </dev/tcp/{{ slurm_controller_rest | replace(":", "/") }}'
    timeout: 60
  when: slurm_controller_rest | length > 0

- name: Remove former compute nodes
  ansible.builtin.command:
    cmd: "{{ __slurm_controller_command }} keep {{ slurm_controller_nodes | join(' ') }}"
  register: __slurm_controller_removed
  changed_when: __slurm_controller_removed.stdout != '[]' # the program lists what it has removed
  throttle: 1
  # A controller that has just returned takes over from its backup, and does not answer meanwhile.
  until: __slurm_controller_removed is succeeded
  retries: 6
  delay: 5
