---
- name: Install the controller
  cluster.core.packages:
    name: >-
      {{ lookup('cluster.core.platform', 'packages', 'slurm_controller', *(['slurm_controller/rest'] if slurm_controller_rest else [])) }}

- name: Look for the timer that sends mail
  ansible.builtin.stat:
    path: /etc/systemd/system/cluster-slurm-mail.timer
    get_checksum: false
  register: __slurm_controller_mail_timer

- name: Stop sending mail
  cluster.core.ended_units:
    names: [cluster-slurm-mail.timer, cluster-slurm-mail.service]
  when: slurm_controller_mail | length == 0 and __slurm_controller_mail_timer.stat.exists

- name: Write the configuration and the units
  cluster.core.managed_files:
    files: "{{ __slurm_controller_files + (__slurm_controller_mail_guard if slurm_controller_refuses_mail else []) }}"

- name: Send the mail of jobs
  cluster.core.service_config:
    service: cluster-slurm-mail.timer
    restart_config: [/etc/systemd/system/cluster-slurm-mail.timer]
    reload: false
    canary: true
  when: slurm_controller_mail | length > 0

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
    healthy: bash -c 'true </dev/tcp/127.0.0.1/{{ slurm_controller_rest.rpartition(":")[2] }}'
    timeout: 60
  when: slurm_controller_rest | length > 0

- name: Serve the REST API over TLS
  cluster.core.service_config:
    service: cluster-slurm-rest
    restart_config: "{{ __slurm_controller_tls_files + [slurm_controller_certificate] }}"
    reload: false
    healthy: bash -c 'true </dev/tcp/{{ slurm_controller_rest | replace(":", "/") }}'
    timeout: 60
  when: slurm_controller_rest | length > 0

- name: Remove former compute nodes, and the jobs of former users
  ansible.builtin.command:
    cmd: "{{ __slurm_controller_command }} keep {{ slurm_controller_nodes | join(' ') }}"
  register: __slurm_controller_removed
  changed_when: __slurm_controller_removed.stdout != '[]' # the program lists what it has removed
  throttle: 1
  # A controller that has just returned takes over from its backup, and does not answer meanwhile.
  until: __slurm_controller_removed is succeeded
  retries: 6
  delay: 5
