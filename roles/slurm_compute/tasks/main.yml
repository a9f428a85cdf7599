---
- name: Install slurmd
  cluster.core.packages:
    name: "{{ lookup('cluster.core.platform', 'packages', 'slurm_compute') }}"

- name: Find the processors, the memory and the GPUs
  cluster.core.run_program:
    source: "{{ lookup('cluster.core.program', 'slurm.hardware') }}"
  register: __slurm_compute_look

- name: Give a GPU its driver
  ansible.builtin.include_tasks: driver.yml
  when: __slurm_compute_found.lacks_driver or __slurm_compute_found.driver_boot == __slurm_compute_found.boot

- name: Write the settings and the unit
  cluster.core.managed_files:
    files: "{{ __slurm_compute_files }}"

- name: Run slurmd
  cluster.core.service_config:
    service: slurmd
    restart_config: [/etc/slurm/slurm.conf, /etc/slurm/cgroup.conf, /etc/slurm/gres.conf, /etc/systemd/system/slurmd.service.d]
    reload: false
    healthy: scontrol show slurmd
    timeout: 120
    canary: true

- name: Register the node, and drain or return it
  ansible.builtin.command:
    cmd: "{{ __slurm_compute_command }} register"
  register: __slurm_compute_registered
  changed_when: __slurm_compute_registered.rc == 0 and (__slurm_compute_registered.stdout | from_json).actions | length > 0

- name: Say what must wait for running jobs
  cluster.core.notes:
    texts: "{{ (__slurm_compute_registered.stdout | from_json).notes }}"
  when: not ansible_check_mode and (__slurm_compute_registered.stdout | from_json).notes | length > 0

- name: Wait for the jobs of a drained node
  cluster.core.wait_for_work:
    command: "{{ __slurm_compute_command }} jobs"
    patience: "{{ slurm_compute_drain_seconds }}"
    hint: "{{ __slurm_compute_wait_hint }}"
  when: slurm_compute_drained
